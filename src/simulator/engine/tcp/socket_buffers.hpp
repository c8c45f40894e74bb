// Flow control of one connection, as its sender sees it: the send buffer and the receiver's window.
//
//              consumed        acknowledged        limit()               written
//   stream ───────┼─────────────────┼─────────────────┼─────────────────────┤
//                 │                 ├── send buffer ──────►
//                 ├───────── receiver's window ──────►
//
// The receiver reads a message when its agent processes it, and reports that for the messages that the sender awaits.
// It assembles the oldest of them in memory of its own, so a message can be larger than the window.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/estimates/tcp.hpp"
#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/tcp/burst.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The receiver's window of a new connection: the default of Linux's tcp_rmem, or room for the initial window.
inline std::uint64_t initial_receive_window(const NetworkSection& options) {
  constexpr std::uint64_t kDefaultBytes = std::uint64_t{128} << 10;
  return std::min(options.receive_buffer.bytes, std::max(kDefaultBytes, options.initial_window * kSegmentBytes));
}

/// The bytes that a connection can keep in flight. Linux wakes a blocked writer when a third of the send buffer is
/// free, so on average a sixth is unused.
inline std::uint64_t usable_send_buffer(const NetworkSection& options) {
  return options.send_buffer.bytes - options.send_buffer.bytes / 6;
}

/// The most bytes that both buffers let a connection keep in flight.
inline std::uint64_t largest_tcp_window(const NetworkSection& options) {
  return std::min(usable_send_buffer(options), options.receive_buffer.bytes);
}

class SocketBuffers {
 public:
  explicit SocketBuffers(const NetworkSection& options)
      : send_(usable_send_buffer(options)),
        window_(initial_receive_window(options)),
        window_max_(options.receive_buffer.bytes) {}

  /// The offset up to which the stream may be sent.
  std::uint64_t limit() const { return std::min(acknowledged_ + send_, consumed() + window_); }
  /// The offset up to which the receiver has read the stream.
  std::uint64_t consumed() const { return std::min(acknowledged_, unread_end_); }
  /// The offset at which the send buffer begins.
  std::uint64_t acknowledged() const { return acknowledged_; }
  bool awaits_reader() const { return unread_end_ != kAllRead; }
  /// True if the receiver has more than a message that it is not known to have read.
  bool reader_lags() const { return unread_end_ < acknowledged_; }

  /// The receiver will report when it reads the sender's message of this number, which ends at `end`.
  void await(std::uint64_t number, std::uint64_t end);
  /// Takes unsent bytes out of the stream, with the messages that end in them.
  void withdraw(StreamRange bytes);
  /// The receiver has the stream up to this offset.
  void acknowledge(std::uint64_t in_order) { acknowledged_ = std::max(acknowledged_, in_order); }
  /// The receiver has read this message and all earlier ones.
  void read(std::uint64_t number);
  /// Widens the receiver's window according to the bytes that it reads per round trip, as Linux's autotuning does.
  void tune(Time now, std::uint64_t read_bytes, Duration round_trip);

 private:
  struct Awaited {
    std::uint64_t number;
    std::uint64_t end;
  };
  static constexpr std::uint64_t kAllRead = ~std::uint64_t{0};

  std::uint64_t acknowledged_ = 0;
  /// The end of the first awaited message. It is copied here because the queue is rarely in the cache.
  std::uint64_t unread_end_ = kAllRead;
  std::uint64_t send_;
  std::uint64_t window_;
  std::uint64_t window_max_;
  Time round_ends_{};
  std::uint64_t read_in_round_ = 0;
  Fifo<Awaited> awaited_;
};

}  // namespace conclave

// Flow control of one connection, as its sender sees it: the send buffer and the receiver's window.
//
//              consumed        acknowledged        limit()               written
//   stream ───────┼─────────────────┼─────────────────┼─────────────────────┤
//                 │                 ├── send buffer ──────►
//                 ├───────── receiver's window ──────►
//
// The receiver reads a message when its agent takes it up, and reports that for the messages that the sender awaits.
// It assembles the oldest of them in memory of its own, so a message can be larger than the window.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/tcp.hpp"
#include "engine/agent.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

/// The receiver's window of a new connection: the default of Linux's tcp_rmem, or room for the initial window.
inline std::uint64_t initial_receive_window(const NetworkSection& options) {
  constexpr std::uint64_t kDefaultBytes = std::uint64_t{128} << 10;
  return std::min(options.receive_buffer.bytes, std::max(kDefaultBytes, options.initial_window * kSegmentBytes));
}

class SocketBuffers {
 public:
  /// Borrows the options.
  explicit SocketBuffers(const NetworkSection& options) : options_(options), window_(initial_receive_window(options)) {}

  /// The stream may be sent up to here.
  std::uint64_t limit() const { return std::min(buffered_, consumed_ + window_); }
  /// The receiver has read the stream up to here.
  std::uint64_t consumed() const { return consumed_; }
  bool awaits_reader() const { return !awaited_.empty(); }
  /// True if the receiver has all of a message, and is not known to have read it.
  bool reader_lags() const { return consumed_ < acknowledged_; }

  /// The agent has written the stream up to here.
  void write(std::uint64_t written);
  /// The receiver will report when it reads the sender's message of this number, which ends at `end`.
  void await(std::uint64_t number, std::uint64_t end) { awaited_.push({number, end}); }
  /// The receiver has the stream up to here.
  void acknowledge(std::uint64_t in_order);
  /// The receiver has read this message and all earlier ones.
  void read(std::uint64_t number);
  /// Widens the receiver's window according to the bytes that it reads per round trip, as Linux's autotuning does.
  void tune(Time now, std::uint64_t read_bytes, Duration round_trip);

 private:
  struct Awaited {
    std::uint64_t number;
    std::uint64_t end;
  };

  void consume();

  const NetworkSection& options_;
  Fifo<Awaited> awaited_;
  std::uint64_t written_ = 0;
  std::uint64_t buffered_ = 0;  ///< the send buffer has taken the stream up to here
  std::uint64_t acknowledged_ = 0;
  std::uint64_t consumed_ = 0;
  std::uint64_t window_;
  Time round_ends_{};
  std::uint64_t read_in_round_ = 0;
};

}  // namespace conclave

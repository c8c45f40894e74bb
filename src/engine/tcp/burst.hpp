// The unit in which TCP is simulated: a burst of segments of one connection that are sent back to back.
//
// A burst cuts through links. It joins a link's queue when its first segment is there, and it is acknowledged as a
// whole when that segment has reached the receiver. So the sender keeps the path full with a few events per window.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "core/tcp.hpp"
#include "engine/copy_id.hpp"
#include "engine/pool.hpp"

namespace conclave {

/// Bytes [first, end) of a connection's stream.
struct StreamRange {
  std::uint64_t first = 0;
  std::uint64_t end = 0;

  std::uint64_t size() const { return end - first; }
};

/// One copy of a message, in a send buffer or in the burst that completes it.
struct TcpMessage {
  CopyId id;
  RecordPtr body;
  std::uint64_t end = 0;      ///< in the stream
  Time released{};            ///< when the window let its last byte go, less the time in which it was stalled
  Duration stalled_before{};  ///< the total of its connection's stalls when it was written
  Duration held_before{};     ///< and of the times in which its socket buffers were full
  std::uint32_t copies = 1;   ///< of the message, to all receivers
  bool awaited = false;       ///< the receiver reports when it reads the message
};

/// A shared link on a route.
struct CoreHop {
  std::uint32_t trunk;
  Duration after;  ///< latency from the previous hop, or from the sender's access link
};

/// What a queue entry of TCP stands for. It is the entry's `copy`.
enum class TcpEvent : std::uint8_t {
  at_core,
  at_receiver,
  delivery,
  acknowledgement,
  reset,
  // These have no burst.
  timer,
  read,
  uplink_turn,
  downlink_turn,
  core_turn,
};

inline TcpEvent tcp_event_of(const QueueEntry& entry) {
  return static_cast<TcpEvent>(entry.copy);
}

/// Events of core links happen at kNobody, after those of all agents at the same time. A burst reaches a receiver's
/// link in one order with the messages that bypass their connections.
inline QueueEntry tcp_entry(TcpEvent event, Time time, AgentId at, std::uint32_t source, std::uint64_t number = 0) {
  Occurrence what = Occurrence::transport;
  if (event == TcpEvent::at_receiver) what = Occurrence::arrival;
  if (event == TcpEvent::acknowledgement) what = Occurrence::acknowledged;
  return {.time = std::min(time, kFarFuture),
          .agent = at,
          .what = what,
          .copy = static_cast<std::uint8_t>(event),
          .lost = QueueEntry::kOfTcp,
          .source = source,
          .number = number};
}

struct Burst {
  static constexpr std::uint64_t kDatagram = 0;

  AgentId from{};
  AgentId to{};
  std::uint64_t number = 0;              ///< among all bursts of the sender, from 1
  std::uint64_t connection = kDatagram;  ///< among those of the sender
  StreamRange range{};
  std::uint64_t bytes = 0;  ///< on the wire

  Time sent{};       ///< when the window let it go
  Time left{};       ///< its last bit, from the sender's link
  Time head{};       ///< when its first segment is at the next link
  Time tail{};       ///< and its last
  Duration ahead{};  ///< latency from the next link to the receiver's
  /// In the queues behind the sender's link.
  Duration queued{};
  const CoreHop* hop = nullptr;  ///< the next one
  std::uint32_t hops_left = 0;
  std::uint32_t receiver_outages = 0;  ///< that the receiver has had when the connection is open

  std::uint16_t segments = 1;
  std::uint16_t arrived = 1;       ///< those that are not lost
  std::uint16_t last_arrived = 0;  ///< the index of the last of them
  bool sparse = false;             ///< it may overtake in a fair queue
  bool thin = false;               ///< see connection.hpp
  bool retransmission = false;
  bool advances = false;  ///< it extends the bytes that the receiver has in order
  bool departed = false;  ///< it has passed the sender's link
  /// Why its messages are dropped, or why its acknowledgement does not reach the sender.
  std::optional<DropReason> lost{};
  std::vector<TcpMessage> messages{};  ///< that the receiver can read when the burst is there

  std::uint64_t first_segment_bytes() const { return std::min(bytes, kSegmentBytes + kSegmentHeaderBytes); }
  /// Passes a link that begins with it at `start`, and that needs `all` for it and `first` for its first segment.
  void cross(Time start, Duration all, Duration first) {
    head = std::min(start + first, kFarFuture);
    tail = std::min(std::max(start + all, tail + first), kFarFuture);
  }
  void delay(Duration by) {
    head = std::min(head + by, kFarFuture);
    tail = std::min(tail + by, kFarFuture);
  }
  /// Moves it to the next link of its route, and returns the event of its arrival there.
  QueueEntry advance() {
    const Duration by = hops_left > 0 ? hop->after : ahead;
    delay(by);
    ahead -= by;
    return hops_left > 0 ? tcp_entry(TcpEvent::at_core, head, kNobody, index(from), number)
                         : tcp_entry(TcpEvent::at_receiver, head, to, index(from), number);
  }
};

/// The bursts that the entries of one event queue refer to.
class BurstStore {
 public:
  QueueEntry put(QueueEntry entry, Burst&& burst) {
    if (tcp_event_of(entry) >= TcpEvent::timer) return entry;
    entry.slot = pool_.take();
    pool_[entry.slot] = std::move(burst);
    return entry;
  }
  /// An empty burst for an event that has none.
  Burst take(const QueueEntry& entry) {
    if (tcp_event_of(entry) >= TcpEvent::timer) return {};
    pool_.give_back(entry.slot);
    return std::move(pool_[entry.slot]);
  }
  /// A burst has usually left the cache during its latency. Requires an entry of TCP.
  [[gnu::always_inline]] void fetch_ahead(const QueueEntry& entry) const {  // GCC 12 drops a call that only prefetches
    if (tcp_event_of(entry) >= TcpEvent::timer) return;
    constexpr std::size_t kCacheLine = 64;
    const auto* burst = reinterpret_cast<const char*>(&pool_[entry.slot]);
    for (std::size_t line = 0; line < sizeof(Burst) + kCacheLine; line += kCacheLine) __builtin_prefetch(burst + line);
  }

 private:
  Pool<Burst> pool_;
};

/// The event queue of an executor, as the transport uses it.
class TcpScheduler {
 public:
  /// Requires at least the lookahead until the entry's time, unless it is for the running agent or for a core link.
  virtual void post(const QueueEntry& entry, Burst&& burst) = 0;
  /// An event without a burst, for the running agent or core link.
  virtual void remind(const QueueEntry& entry) = 0;

 protected:
  TcpScheduler() = default;
  ~TcpScheduler() = default;
};

}  // namespace conclave

// The unit in which TCP is simulated: a burst of segments of one connection that are sent back to back.
//
// Links forward a burst cut-through: it joins a link's queue when its first segment arrives. It is acknowledged as a
// whole when that segment has reached the receiver. So the sender keeps the path full with a few events per window.
//
// Slow start, in-order delivery, retransmission and full buffers change the latency of real protocols severalfold. A
// packet simulator has them, but does not reach thousands of agents. A layer sees only whole messages, cannot share a
// core link, and disables vote batching. Flows have no window and need the exact executor, and a closed formula covers
// one transfer alone.
//
// A burst takes one event at each queue, however many connections share it, and one for its acknowledgement. As a cost,
// bursts do not interleave on a first-in, first-out link. A step's messages enter the send buffers when the step
// begins, so bursts that an acknowledgement releases during the step wait until it ends.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "core/estimates/tcp.hpp"
#include "simulator/engine/copy_id.hpp"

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
  std::uint64_t end = 0;  ///< the stream offset after the message's last byte
  Time released{};  ///< when the window admitted the message's last byte, minus the time that the message was stalled
  Duration stalled_before{};  ///< the connection's total stall time when the message was written
  Duration held_before{};     ///< the connection's total time with full socket buffers when the message was written
  std::uint32_t copies = 1;   ///< the number of copies to all receivers
  bool awaited = false;       ///< the receiver reports when it reads the message
};

/// A shared link on a route.
struct CoreHop {
  /// These stand for the cards of a burst's own hosts, so that all hosts of two zones can share a list of hops.
  static constexpr std::uint32_t kSendersCard = UINT32_MAX, kReceiversCard = UINT32_MAX - 1;

  std::uint32_t trunk;
  Duration after;  ///< latency from the previous hop, or from the sender's access link
};

/// The kind of a TCP queue entry, stored in the entry's field `copy`.
enum class TcpEvent : std::uint8_t {
  at_core,
  at_receiver,
  delivery,
  acknowledgement,
  reset,
  abandoned,
  // The following events have no burst.
  timer,
  read,
  uplink_turn,
  downlink_turn,
  core_turn,
};

inline TcpEvent tcp_event_of(const QueueEntry& entry) {
  return static_cast<TcpEvent>(entry.copy);
}

/// Makes the queue entry of a TCP event. Events of core links belong to kNobody, and follow those of all agents at the
/// same time. A burst's arrival is ordered together with those of the messages that bypass their connections.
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
  /// A thin message that crosses core links without its connection (direct_sends.hpp).
  static constexpr std::uint64_t kBypassing = ~std::uint64_t{0};

  AgentId from{};
  AgentId to{};
  std::uint64_t number = 0;              ///< the sender numbers all its bursts from 1
  std::uint64_t connection = kDatagram;  ///< the connection's id at the sender
  /// The burst's bytes in the stream. In a bypassing burst, `first` is the number of its message.
  StreamRange range{};
  std::uint64_t bytes = 0;  ///< the size on the wire

  Time sent{};       ///< when the window admitted the burst
  Time left{};       ///< when the burst's last bit left the sender's link
  Time head{};       ///< when the burst's first segment reaches the next link
  Time tail{};       ///< when the burst's last segment reaches the next link
  Duration ahead{};  ///< the latency from the next link to the receiver's link
  /// The time for which the burst has queued at the links after the sender's.
  Duration queued{};
  const CoreHop* hop = nullptr;  ///< the next core link
  std::uint32_t hops_left = 0;
  std::uint32_t receiver_outages = 0;  ///< the number of the receiver's outages before the connection opened
  /// Which connection of the pair it uses. Messages use that of their priority, and transfers those from kPriorities
  /// on.
  std::uint32_t channel = 0;
  std::uint8_t priority = 0;

  std::uint64_t lost_segments = 0;  ///< Bit i is set if segment i was lost when the burst left its sender.
  std::uint16_t segments = 1;
  std::uint16_t arrived = 1;       ///< the number of segments that are not lost
  std::uint16_t last_arrived = 0;  ///< the index of the last segment that is not lost
  bool sparse = false;             ///< the burst may overtake others in a fair queue
  bool thin = false;               ///< the burst is thin, as connection.hpp defines it
  bool retransmission = false;
  bool advances = false;  ///< the burst extends the bytes that the receiver has in order
  bool departed = false;  ///< the burst has passed the sender's link
  /// True if an outage has lost the burst in a queue. It goes on without its bytes, to inform both ends of the loss.
  bool is_cut = false;
  /// The reason why the burst's messages are dropped, or why its acknowledgement does not reach the sender.
  std::optional<DropReason> lost{};
  std::vector<TcpMessage> messages{};  ///< the messages that this burst completes at the receiver

  std::uint64_t first_segment_bytes() const { return std::min(bytes, kSegmentBytes + kSegmentHeaderBytes); }
  /// True if it carries more than one segment of a stream.
  bool is_long() const { return connection != kDatagram && bytes > first_segment_bytes(); }
  StreamRange range_of_segment(std::uint32_t position) const {
    const std::uint64_t first = range.first + position * kSegmentBytes;
    return {first, std::min(range.end, first + kSegmentBytes)};
  }
  /// Loses the burst at a link that is down. It uses no further link.
  void cut() {
    hops_left = 0;
    if (connection != kDatagram) {
      is_cut = true;
    } else if (!lost) {
      lost = DropReason::link_off;
    }
  }
  /// Advances `head` and `tail` over a link that starts sending at `start`. The link needs `all` for the whole burst,
  /// and `first` for its first segment.
  void cross(Time start, Duration all, Duration first) {
    head = std::min(start + first, kFarFuture);
    tail = std::min(std::max(start + all, tail + first), kFarFuture);
  }
  void delay(Duration by) {
    head = std::min(head + by, kFarFuture);
    tail = std::min(tail + by, kFarFuture);
  }
  /// Moves the burst to the next link of its route, and returns the event of its arrival there.
  QueueEntry advance() {
    const Duration by = hops_left > 0 ? hop->after : ahead;
    delay(by);
    ahead -= by;
    return hops_left > 0 ? tcp_entry(TcpEvent::at_core, head, kNobody, index(from), number)
                         : tcp_entry(TcpEvent::at_receiver, head, to, index(from), number);
  }
  /// Prefetches the burst, which has usually left the cache while in flight.
  [[gnu::always_inline]] void fetch_ahead() const {  // GCC 12 drops a call that only prefetches
    constexpr std::size_t kCacheLine = 64;
    const auto* start = reinterpret_cast<const char*>(this);
    for (std::size_t line = 0; line < sizeof(Burst) + kCacheLine; line += kCacheLine) __builtin_prefetch(start + line);
  }
};

/// The event queue of an executor, as the transport uses it.
class TcpScheduler {
 public:
  /// Schedules an event with a burst. It must be at least the lookahead away, unless it is for the running agent or for
  /// a core link.
  virtual void post(const QueueEntry& entry, Burst&& burst) = 0;
  /// Schedules an event without a burst, for the running agent or core link.
  virtual void remind(const QueueEntry& entry) = 0;

 protected:
  TcpScheduler() = default;
  ~TcpScheduler() = default;
};

}  // namespace conclave

// The global queue of the exact executor: what happens next, ordered by content. Entries for SimGrid can have equal
// keys, and then the shape of the heap orders them. Results can depend on that shape (docs/architecture.md).
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

/// What an entry stands for; also the order of handling at one agent in one instant.
enum class Occurrence : std::uint8_t {
  power,          ///< SimGrid switches a host or link on: before anybody wants to use it
  outage_begins,  ///< the agent's host is switched off
  outage_ends,    ///< and on again
  alarm,          ///< a stop of the agent's process begins or ends
  reset,          ///< a link fault resets its streams
  acknowledged,   ///< TCP has an acknowledgement: before any step, which then sees its effect
  wake,           ///< the agent is free for what waits in its inbox
  begin,          ///< the agent starts
  arrival,        ///< the last bit of a message would reach an idle receiver
  ready,          ///< a message has come through the receiver's access link
  flow,           ///< SimGrid has carried a message
  transport,      ///< any other event of TCP (tcp/burst.hpp) or of a queue (queues/parcel.hpp)
  timer,
  request,
  activity,  ///< SimGrid is wanted: a computation, a transfer, a switch
  worked,    ///< SimGrid has finished
};

/// 32 bytes. `slot` says where the details are; like what is said of arrivals it takes no part in the order.
struct QueueEntry {
  Time time;
  AgentId agent{};
  Occurrence what{};
  std::uint8_t copy = 0;     ///< which copy of a message, or the layer of a timer
  bool local = false;        ///< of an arrival: the message is from an agent of the same host; also see BurstStore
  std::uint8_t lost = 0;     ///< of an arrival: 0 if the message is not, else the DropReason and 1
  std::uint32_t source = 0;  ///< the sender of a message, the name of a timer: the content that orders equals
  std::uint32_t slot = 0;
  std::uint64_t number = 0;  ///< the sender's message number, the id of a timer

  /// The value of `lost` in every event of TCP. Some are ordered as `arrival` or `ready`, among messages.
  static constexpr std::uint8_t kOfTcp = 0xff;
  bool is_of_tcp() const { return lost == kOfTcp; }
  /// The value of `lost` in the second `arrival` of a copy that its receiver has postponed (mechanics_links.hpp).
  static constexpr std::uint8_t kPostponed = 0xfe;
  bool is_postponed() const { return lost == kPostponed; }
  /// The value of `lost` in every event of a QueuedTransport.
  static constexpr std::uint8_t kOfQueues = 0xfd;
  bool is_of_queues() const { return lost == kOfQueues; }
  /// True for the arrival of a copy that the executor holds.
  bool is_in_flight() const { return what == Occurrence::arrival && lost < kOfQueues; }

  bool before(const QueueEntry& other) const {
    if (time != other.time) [[likely]]
      return time < other.time;
    if (agent != other.agent) return agent < other.agent;
    if (what != other.what) return what < other.what;
    if (source != other.source) return source < other.source;
    if (number != other.number) return number < other.number;
    return copy < other.copy;
  }
};

/// A heap with four children a node: half the depth of a binary one, and the four share two cache lines.
///
/// Another queue would reorder entries with equal keys, and so change fingerprints. These entries can have equal keys
/// and different effects:
/// - the flows of one broadcast, whose key lacks the receiver;
/// - the computations that an agent begins at one instant;
/// - computations that end at one instant and whose work keys differ only in the layer;
/// - hosts and links that are switched at one instant.
class EventQueue {
 public:
  bool empty() const { return heap_.empty(); }
  std::size_t size() const { return heap_.size(); }
  void clear() { heap_.clear(); }
  /// The next entry. Requires !empty().
  const QueueEntry& top() const { return heap_.front(); }

  void push(const QueueEntry& entry) {
    heap_.push_back(entry);
    if (heap_.size() > 1) rise(entry);
  }

  /// Returns a position for moved_up().
  std::size_t pop() {
    const QueueEntry last = heap_.back();
    heap_.pop_back();
    return heap_.empty() ? 0 : replace_top(last);
  }

  /// Puts `entry` in the place of the next one: cheaper than pop and push. Returns a position for moved_up().
  std::size_t replace_top(const QueueEntry& entry) {
    const std::size_t size = heap_.size();
    std::size_t hole = 0;
    for (;;) {
      const std::size_t first = kChildren * hole + 1;
      if (first >= size) break;
      std::size_t least = first;
      const std::size_t end = std::min(first + kChildren, size);
      for (std::size_t child = first + 1; child < end; child++)
        if (heap_[child].before(heap_[least])) least = child;
      if (!heap_[least].before(entry)) break;
      heap_[hole] = heap_[least];
      hole = least;
    }
    heap_[hole] = entry;
    return hole;
  }

  /// The entry that the last removal has moved into each of the first four levels of the heap; null for a level that it
  /// has left unchanged. One in level 0 is next, and those of the other levels come after about 4, 20 and 80 others.
  /// Requires !empty(), and the result of that removal.
  std::array<const QueueEntry*, 4> moved_up(std::size_t position) const {
    std::array<const QueueEntry*, 4> moved{};
    constexpr std::array<std::size_t, 5> kFirstOfLevel{0, 1, 5, 21, 85};
    static_assert(kChildren == 4);
    while (position >= kFirstOfLevel.back()) position = (position - 1) / kChildren;
#pragma GCC unroll 4
    for (std::size_t level = moved.size(); level-- > 0;) {
      if (position < kFirstOfLevel[level]) continue;
      moved[level] = &heap_[position];
      position = (position - 1) / kChildren;
    }
    return moved;
  }

 private:
  /// Finds the place of the entry that was put last.
  void rise(const QueueEntry& entry) {
    std::size_t hole = heap_.size() - 1;
    while (hole > 0) {
      const std::size_t parent = (hole - 1) / kChildren;
      if (!entry.before(heap_[parent])) break;
      heap_[hole] = heap_[parent];
      hole = parent;
    }
    heap_[hole] = entry;
  }

  static constexpr std::size_t kChildren = 4;
  std::vector<QueueEntry> heap_;
};

}  // namespace conclave

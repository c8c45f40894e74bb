// Delivers broadcasts whose copies are spread over many windows, such as those between continents. In a lane, every
// receiver would check for them in every window. Here each broadcast finds its receivers, so the cost is proportional
// to the number of copies.
//
// Receivers with similar latencies from all senders form a latency class. A broadcast reaches the members of a class in
// order, so it needs only one cursor for each class. The cursor names the next receiver, and is filed under the first
// window in which that copy can arrive.
//
// Each copy is stored, sorted and passed to the link rules separately, so dense traffic stays in lanes. Scheduling
// every copy on its own would take memory for each pair of agents. The exact executor takes about 3 times as long on
// such platforms, and 8 times the memory at 4,000 replicas. `conclave_bench 'three regions'` measures this path.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "simulator/engine/windowed/window_state.hpp"

namespace conclave {

/// How a broadcast leaves its sender.
struct SparseBroadcast {
  Time head;           ///< when the first copy's first bit has crossed the sender's link
  Duration turn;       ///< the time for which one copy occupies the sender's link
  std::uint32_t host;  ///< the host of the sender
  std::uint32_t slot;  ///< the slot of the broadcast
};

/// The copies of a batch that has passed its shared queues (queues/parcel.hpp), as far as they have not arrived yet.
struct BatchCursor {
  std::span<const AgentId> receivers;
  Time earliest_left;  ///< The shared queues let the first of these copies go no sooner.
  Duration spacing;    ///< They let each further one go this much later.
  Duration latency;    ///< The latency up to the receivers' access links.
  Duration least_down_latency;
  std::uint32_t slot;  ///< The slot of the broadcast.
};

/// The sparse broadcasts to the agents of one worker thread.
class SparseBroadcasts {
 public:
  SparseBroadcasts(const WindowState& state, AgentRange agents) : state_(state), agents_(agents) {}

  /// Requires that no copy arrives before `window`, and that this window has not been opened yet.
  void add(const SparseBroadcast& sparse, std::int64_t window);
  /// The same for a batch. Requires that its receivers are agents of this worker.
  void add(const BatchCursor& batch, std::int64_t window);
  /// The same for one copy whose time is known, and to which no link rule applies.
  void add_copy(std::uint32_t slot, AgentId to, Time at);
  /// The first window in which something can arrive.
  std::optional<std::int64_t> first() const {
    return pages_.empty() ? std::nullopt : std::optional(pages_.begin()->first.first);
  }
  /// The latest arrival so far of a copy that a link rule has delayed. The slot must not be reused before then.
  Time late_until(std::uint32_t slot) const { return slot < late_until_.size() ? late_until_[slot] : Time(); }

  /// Begins a window. Requires that all copies of earlier windows have been collected.
  void open(std::int64_t window);
  /// The next agent that receives a copy in this window, in ascending order, or kNobody.
  AgentId next() const { return taken_ < copies_.size() ? copies_[taken_].to : kNobody; }
  /// Appends the arrival keys (window_state.hpp) of the copies for next(). Requires next() != kNobody.
  void collect(std::vector<std::uint64_t>& keys);

 private:
  struct LatencyClass {
    std::uint32_t zone;
    Duration down_latency;   ///< the lowest latency of the receivers' access links
    SerialisationRate down;  ///< the highest rate of the receivers' access links
    std::vector<AgentId> receivers;
  };
  struct Cursor {
    SparseBroadcast sparse;
    std::uint32_t latency_class;
    std::uint32_t next;  ///< index into the class's `receivers`
  };
  struct Copy {
    AgentId to;
    std::uint32_t offset;  ///< the upper half of the arrival key; `fate_and_slot` is the lower half
    std::uint32_t fate_and_slot;
  };
  /// The key of a page: a window and a block of kPart agents. A block's copies stay in the cache until they are
  /// collected.
  using Place = std::pair<std::int64_t, std::uint32_t>;
  static constexpr std::uint32_t kPart = 128;
  struct Page {
    std::vector<Cursor> cursors;
    std::vector<BatchCursor> batches;
    std::vector<Copy> copies;  ///< copies that were computed in an earlier window
  };
  using Pages = std::map<Place, Page>;
  static constexpr std::size_t kRecent = 2048;

  void form_classes();
  void start_cursor(const SparseBroadcast& sparse, std::uint32_t latency_class, std::int64_t window);
  Time soonest(const SparseBroadcast& sparse, const LatencyClass& latency_class) const;
  void advance(Cursor cursor, std::uint32_t part);
  void advance(BatchCursor batch, std::uint32_t part);
  void arrive(std::uint32_t slot, AgentId to, Time leaves, Duration turn, Time at);
  void turn_pages();
  Page& page(std::int64_t window, AgentId to);
  Pages::pointer& recent(Place place);
  void order_copies();

  const WindowState& state_;
  const AgentRange agents_;
  std::vector<LatencyClass> classes_;  ///< the list is empty until the first broadcast
  Pages pages_;
  std::vector<Pages::pointer> recent_;  ///< a cache of lookups in `pages_`, by a hash of the key; entries may be null
  /// The value of late_until() for each slot. It may stem from an earlier broadcast in that slot.
  std::vector<Time> late_until_;

  // The page that is open.
  std::int64_t window_ = 0;
  Time begins_;
  std::vector<Copy> copies_;  ///< the copies of the open page, in ascending order of their receivers
  std::vector<Copy> scratch_;
  std::size_t taken_ = 0;
};

}  // namespace conclave

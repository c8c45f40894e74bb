// Broadcasts whose copies are spread thinly over many windows, as those between continents are. In a lane every
// receiver would look for them in every window. Here they find their receivers, and cost as much as they have copies.
//
// Receivers that are about equally far from everybody form a latency class. A broadcast reaches those of a latency
// class one after the other, so all that is kept of it is a cursor for each latency class: who is next, noted for the
// window in which that can be.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "engine/windowed/window_state.hpp"

namespace conclave {

/// How a broadcast leaves its sender.
struct SparseBroadcast {
  Time head;           ///< when the first copy's first bit has crossed the sender's link
  Duration turn;       ///< of one copy on that link
  std::uint32_t host;  ///< of the sender
  std::uint32_t slot;  ///< of the broadcast
};

/// What they bring to the agents of one worker.
class SparseBroadcasts {
 public:
  SparseBroadcasts(const WindowState& state, AgentRange agents) : state_(state), agents_(agents) {}

  /// Requires that no copy arrives before `window`, which is still to be opened.
  void add(const SparseBroadcast& sparse, std::int64_t window);
  /// The first window in which something can arrive.
  std::optional<std::int64_t> first() const {
    return pages_.empty() ? std::nullopt : std::optional(pages_.begin()->first.first);
  }
  /// Copies of a broadcast that link rules have held back have arrived after this time.
  Time late_until(std::uint32_t slot) const { return slot < late_until_.size() ? late_until_[slot] : Time(); }

  /// Begins a window. Requires that no earlier one has anything left.
  void open(std::int64_t window);
  /// The next agent that gets something in the window, in ascending order, or kNobody.
  AgentId next() const { return taken_ < copies_.size() ? copies_[taken_].to : kNobody; }
  /// Appends the keys of what comes to next(), which must be somebody.
  void collect(std::vector<std::uint64_t>& keys);

 private:
  struct LatencyClass {
    std::uint32_t zone;
    Duration down_latency;   ///< the least
    SerialisationRate down;  ///< the fastest
    std::vector<AgentId> receivers;
  };
  struct Cursor {
    SparseBroadcast sparse;
    std::uint32_t latency_class;
    std::uint32_t next;  ///< of its receivers
  };
  struct Copy {
    AgentId to;
    std::uint32_t offset;  ///< the two halves of its key
    std::uint32_t fate_and_slot;
  };
  /// A window and a part of the agents: so few that their copies stay in the cache until they are handed over.
  using Place = std::pair<std::int64_t, std::uint32_t>;
  static constexpr std::uint32_t kPart = 128;
  struct Page {
    std::vector<Cursor> cursors;
    std::vector<Copy> copies;  ///< that come later than their cursor did
  };
  using Pages = std::map<Place, Page>;
  static constexpr std::size_t kRecent = 2048;

  void form_classes();
  void start_cursor(const SparseBroadcast& sparse, std::uint32_t latency_class, std::int64_t window);
  Time soonest(const SparseBroadcast& sparse, const LatencyClass& latency_class) const;
  void advance(Cursor cursor, std::uint32_t part);
  void arrive(const SparseBroadcast& sparse, AgentId to, Duration waited, Time at);
  void turn_pages();
  Page& page(std::int64_t window, AgentId to);
  Pages::pointer& recent(Place place);
  void order_copies();

  const WindowState& state_;
  const AgentRange agents_;
  std::vector<LatencyClass> classes_;  ///< none before the first broadcast
  Pages pages_;
  std::vector<Pages::pointer> recent_;  ///< by a hash of the place, or null: most pages are written on many times
  std::vector<Time> late_until_;        ///< by slot, of the broadcast that is there or of an earlier one

  // The page that is open.
  std::int64_t window_ = 0;
  Time begins_;
  std::vector<Copy> copies_;  ///< ascending by receiver
  std::vector<Copy> scratch_;
  std::size_t taken_ = 0;
};

}  // namespace conclave

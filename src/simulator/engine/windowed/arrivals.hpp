// Which broadcasts reach an agent in a window, in the order in which their last bits do. Nothing of this is stored
// while they are on their way: it is computed from the lanes for one agent after the other. Only of copies that link
// rules hold back there is a note (late_arrivals.hpp). Broadcasts that are in no lane come by themselves
// (sparse_broadcasts.hpp).
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/containers/sort_by_offset.hpp"
#include "core/event.hpp"
#include "simulator/engine/windowed/late_arrivals.hpp"
#include "simulator/engine/windowed/sparse_broadcasts.hpp"
#include "simulator/engine/windowed/window_state.hpp"

namespace conclave {

class Arrivals {
 public:
  Arrivals(const WindowState& state, AgentRange agents)
      : state_(state), simulation_(state.simulation), agents_(agents), sparse_(state, agents) {}

  /// As in SparseBroadcasts.
  void add(const SparseBroadcast& sparse, std::int64_t window) { sparse_.add(sparse, window); }
  void add(const BatchCursor& batch, std::int64_t window) { sparse_.add(batch, window); }
  void add_copy(std::uint32_t slot, AgentId to, Time at) { sparse_.add_copy(slot, to, at); }
  /// Begins a window: chooses the lanes that have something for it.
  void open(Time begins, Time ends);
  /// The next agent that broadcasts may reach in the window, in ascending order, or kNobody.
  AgentId next() const { return next_; }
  /// The first window to come in which something can arrive that is in no lane.
  std::optional<std::int64_t> next_due() const { return sooner(late_.first(), sparse_.first()); }
  /// All copies of a broadcast that have been held back have arrived after this time, or in the window after that in
  /// which they would have arrived.
  Time late_until(std::uint32_t slot) const {
    return std::max(sparse_.late_until(slot), slot < late_until_.size() ? late_until_[slot] : Time());
  }
  /// What reaches an agent, by position in the order of time, and where times are equal of sender and number.
  class Found {
   public:
    Found() = default;
    Found(Time begins, std::span<const std::uint64_t> keys) : begins_(begins), keys_(keys) {}
    std::size_t size() const { return keys_.size(); }
    std::span<const std::uint64_t> keys() const { return keys_; }
    Time time(std::size_t i) const { return begins_ + Duration(static_cast<std::int64_t>(keys_[i] >> 32)); }
    std::uint32_t slot(std::size_t i) const { return static_cast<std::uint32_t>(keys_[i]) & kSlotMask; }
    /// True if a link rule loses it.
    bool is_lost(std::size_t i) const { return static_cast<std::uint32_t>(keys_[i]) >> kSlotBits != 0; }
    /// And why.
    std::optional<DropReason> lost(std::size_t i) const {
      const std::uint32_t reason = static_cast<std::uint32_t>(keys_[i]) >> kSlotBits;
      return reason == 0 ? std::nullopt : std::optional(static_cast<DropReason>(reason - 1));
    }

   private:
    Time begins_;
    std::span<const std::uint64_t> keys_;
  };
  /// Requires an agent that is not beyond next(). What is found is borrowed until the next search.
  Found find(const Agent& to) {
    keys_.clear();
    if (to.id == next_) search(to);
    return {begins_, keys_};
  }

 private:
  /// The lanes that have something for this window, to one range of receivers.
  struct Audience {
    struct Member {
      const Lane& lane;
      AgentRange reached;   ///< in this window, at most
      Time first_departed;  ///< of its broadcasts
      Time last_departed;
    };
    AgentRange to;
    std::vector<Member> lanes;
    /// By host: agents of the range before the one at hand. Copies for agents of the sender's own host take no turn on
    /// its link. Empty when no host has more than one agent.
    std::vector<std::uint32_t> before;
  };
  void choose_lanes();
  void find_next() { next_ = std::min({reached_.count > 0 ? reached_.first : kNobody, late_.next(), sparse_.next()}); }
  void search(const Agent& to);
  void count_before(Audience& audience, std::uint32_t first) const;
  void gather(const Audience::Member& member, const std::vector<std::uint32_t>& before, const Agent& to);
  template <class Offset, class Elsewhere>
  void collect(const Audience::Member& member, std::span<const Lane::Entry> entries, AgentId to, const Offset& offset,
               const Elsewhere& elsewhere);
  void sentence();
  void hold_back();
  /// The lower half of a key.
  std::uint32_t copy_judged(std::size_t i) const {
    return std::uint32_t{judged_.lost[i]} << kSlotBits | slots_judged_[i];
  }
  void order();

  const WindowState& state_;
  const Simulation& simulation_;
  const AgentRange agents_;
  SparseBroadcasts sparse_;
  std::int64_t window_ = 0;
  Time begins_;
  Time ends_;
  std::vector<Audience> audiences_;
  AgentRange reached_;  ///< by lanes, at most, and still to be searched for
  AgentId next_ = kNobody;
  std::vector<std::uint64_t> keys_;
  std::vector<std::int64_t> after_head_;
  CopyBatch judged_;
  std::array<std::uint32_t, CopyBatch::kMost> slots_judged_;  ///< of their broadcasts
  std::array<std::uint64_t, CopyBatch::kMost> late_keys_;     ///< of those that come after the window
  LateArrivals late_;
  std::vector<Time> late_until_;  ///< by slot, of the broadcast that is there or of an earlier one
  SortRoom room_;
};

}  // namespace conclave

// Which broadcasts reach an agent in a window, in the order in which their last bits do. Nothing of this is stored
// while they are on their way: it is computed from the lanes for one agent after the other. Only of copies that link
// rules hold back there is a note (late_arrivals.hpp).
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "core/sort_by_offset.hpp"
#include "engine/lane.hpp"
#include "engine/late_arrivals.hpp"
#include "engine/pool.hpp"
#include "engine/simulation.hpp"

namespace conclave {

/// What all workers read within a window, and nobody writes.
struct WindowState {
  Simulation& simulation;
  Duration lookahead;  ///< length of a window: the smallest latency
  std::vector<Lane> lanes{};
  Pool<Broadcast> broadcasts{};
  std::vector<Notice> notices{};             ///< by slot of the broadcast
  std::vector<std::uint32_t> host_agents{};  ///< how many agents each host has; empty when none has more than one
  std::int64_t mates_max = 1;                ///< most agents on one host

  /// The window's number at an instant.
  std::int64_t window_of(Time time) const { return nanoseconds(time) / lookahead.count(); }
};

class Arrivals {
 public:
  explicit Arrivals(const WindowState& state) : state_(state), simulation_(state.simulation) {}

  /// Begins a window: chooses the lanes that have something for it. Agents of `agents` come one after the other.
  void open(Time begins, Time ends, AgentRange agents);
  /// The agents that broadcasts may reach in the window.
  AgentRange reached() const { return reached_; }
  /// The first window to come for which a copy has been held back.
  std::optional<std::int64_t> next_late() const { return late_.first(); }
  /// All copies of a broadcast that have been held back have arrived after this time, or in the window after that in
  /// which they would have arrived.
  Time late_until(std::uint32_t slot) const { return slot < late_until_.size() ? late_until_[slot] : Time(); }
  /// What reaches an agent, by position in the order of time, and where times are equal of sender and number.
  class Found {
   public:
    Found() = default;
    Found(Time begins, std::span<const std::uint64_t> keys) : begins_(begins), keys_(keys) {}
    std::size_t size() const { return keys_.size(); }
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
  /// Requires that the agents of reached() come in ascending order, all of them. What is found is borrowed until the
  /// next search.
  Found find(const Agent& to) {
    keys_.clear();
    if (reached_.contains(to.id)) search(to);
    return {begins_, keys_};
  }

  /// How many copies of a broadcast leave before that for `to`.
  std::int64_t turns_before(const Broadcast& broadcast, const Agent& to) const;

  // A key of 64 bits stands for an arrival: the offset in the window, why it is lost (0 if it is not, else its
  // DropReason and 1), and the slot of the broadcast.
  static constexpr int kSlotBits = 29;
  static constexpr std::uint32_t kSlotMask = (1u << kSlotBits) - 1;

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
  std::int64_t window_ = 0;
  Time begins_;
  Time ends_;
  std::vector<Audience> audiences_;
  AgentRange reached_;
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

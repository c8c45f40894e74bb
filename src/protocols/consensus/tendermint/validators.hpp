// The validators of each height in a group with a plan of members, and their proposers. Both follow from the heights
// that decided the changes, as in CometBFT: a change decided at height H applies from H + 2, and proposer priorities
// carry over. core/groups/proposer_priorities.hpp has the simpler order for fixed members, which all replicas can
// share.
//
// The priorities are scaled and centred after a change, before each height and before round 1. A later round advances a
// copy of them. A snapshot holds the heights of the changes, from which the priorities follow.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/member_plan.hpp"

namespace conclave {

/// Answers for the current height and the next are final. Those for later ones assume that no change is decided first.
class TendermintValidators {
 public:
  static constexpr std::uint8_t kDelay = 2;

  /// Starts at height 1.
  explicit TendermintValidators(std::shared_ptr<const MemberPlan> plan);

  const MemberPlan& plan() const { return *plan_; }
  /// The heights that have decided changes, in order.
  const std::vector<std::uint64_t>& changes() const { return changes_; }
  PlanStage decided_stage() const { return static_cast<PlanStage>(2 * changes_.size()); }
  PlanStage stage(std::uint64_t height) const;
  const Stake& stake(std::uint64_t height) const { return plan_->stake(stage(height)); }
  /// Returns the proposer's rank. Requires the current height or a later one. Takes O(n) for each height and round
  /// ahead.
  std::uint32_t proposer(std::uint64_t height, std::uint32_t round) const;

  /// The next change of the plan was decided at this height, which is the current one or later.
  void add_change(std::uint64_t height) { changes_.push_back(height); }
  /// Makes a height the current one. Requires all changes that were decided before it.
  void advance_to(std::uint64_t height) { advance(current_, height); }

 private:
  __extension__ using Priority = __int128;

  /// The priorities after a proposer's turn, by rank. Those of non-members have no meaning.
  struct Turn {
    std::uint64_t height = 0;
    std::uint32_t proposer = 0;
    std::vector<Priority> priorities;

    void change_members(const Stake& before, const Stake& after);
    void scale_and_centre(const Stake& stake);
    void pass(const Stake& stake);
  };

  void advance(Turn& turn, std::uint64_t height) const;

  std::shared_ptr<const MemberPlan> plan_;
  std::vector<std::uint64_t> changes_;
  /// The turn of round 0 of the current height.
  Turn current_;
};

}  // namespace conclave

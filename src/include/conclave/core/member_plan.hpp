// The planned configurations of a group with `members` or `changes`. Each gives a weight to every rank of the group,
// and the weight 0 to those that are not members. The protocol decides only in which slot each change takes effect.
//
// Ranks, keys, sets of voters and the engine's tables all assume a fixed group, so a group contains every replica that
// ever takes part. Logs and snapshots carry only one integer, the stage. Checkers, clients and the search read the same
// plan. Fault bounds must hold for every configuration at all times, because faults can delay a change without limit.
//
// A generic layer of epochs would still need edits to every protocol: signed votes name no epoch, each protocol
// executes and replies by itself, and slots in events and on disk would restart. Layers also disable vote batching. The
// cost of a plan is that it cannot express competing or aborted changes, and that clients know all configurations in
// advance.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "core/stake.hpp"
#include "core/time.hpp"

namespace conclave {

/// A position in a plan. Stage 2k is configuration k, and stage 2k + 1 is joint between configurations k and k + 1.
/// A protocol without joint consensus uses only even stages.
using PlanStage = std::uint32_t;

constexpr bool is_joint(PlanStage stage) {
  return stage % 2 == 1;
}

struct PlannedConfiguration {
  Time at;  ///< when the change to this configuration becomes due; 0 for the first one
  Stake stake;
};

/// The configurations of one group. Stages passed to its functions must not exceed last_stage().
class MemberPlan {
 public:
  /// Requires at least one configuration, and ascending times. A quorum has more than half of a configuration's weight
  /// if `majorities` is set, and otherwise more than two thirds.
  MemberPlan(std::vector<PlannedConfiguration> configurations, bool majorities);

  const std::vector<PlannedConfiguration>& configurations() const { return configurations_; }
  std::uint32_t changes() const { return static_cast<std::uint32_t>(configurations_.size() - 1); }
  PlanStage last_stage() const { return 2 * changes(); }
  /// The configurations of a stage: one, or the old and the new one.
  std::span<const PlannedConfiguration> of(PlanStage stage) const {
    return std::span(configurations_).subspan(stage / 2, 1 + stage % 2);
  }
  /// The weights of an even stage, or the new ones of a joint stage.
  const Stake& stake(PlanStage stage) const { return of(stage).back().stake; }
  /// The time from which the stage may be proposed.
  Time due(PlanStage stage) const { return of(stage).back().at; }

  /// True if the rank has weight in a configuration of the stage.
  bool is_member(std::uint32_t rank, PlanStage stage) const;
  /// The lowest rank of a member.
  std::uint32_t first_member(PlanStage stage) const { return stake(stage).owner_of(0); }
  /// True if the voters, in the form of VoteSet::words(), are a quorum of each configuration of the stage.
  bool is_quorum(std::span<const std::uint64_t> voters, PlanStage stage) const;
  /// The least weight of a quorum.
  std::uint64_t quorum(const Stake& stake) const { return majorities_ ? stake.total() / 2 + 1 : stake.quorum(); }
  /// The largest faulty weight that leaves a quorum.
  std::uint64_t tolerated(const Stake& stake) const { return stake.total() - quorum(stake); }
  /// True if these ranks, in the form of VoteSet::words(), are within the bound of every configuration.
  bool tolerates(std::span<const std::uint64_t> faulty) const;
  /// True if the voters have more than a third of any configuration. One of them is then honest, provided that the plan
  /// tolerates the Byzantine replicas.
  bool has_witness(std::span<const std::uint64_t> voters) const;
  /// The last stage that is due at this time. It is even.
  PlanStage due_at(Time now) const;

 private:
  std::vector<PlannedConfiguration> configurations_;
  bool majorities_;
};

}  // namespace conclave

// The weights that follow from a group's QuorumRule. Without stake, a weight is a number of replicas.
#pragma once

#include <cstdint>

#include "core/estimate.hpp"
#include "core/groups/group_stake.hpp"
#include "core/member_plan.hpp"
#include "core/quorum.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

/// The weight of faulty replicas that the group is configured to tolerate while its members have these weights.
inline std::uint64_t tolerated_weight(const NetworkEstimate& estimate, const Group& group, const Stake& members) {
  if (group.plan) return group.plan->tolerated(members);
  if (group.stake) return tolerated_stake(group);

  const std::uint32_t n = group.agents.count;
  if (tolerates_only_crashes(group)) return most_crashed(n);
  return configured_option<std::uint32_t>(estimate, group, "f").value_or(most_faulty(n));
}

/// The least weight with which the group can decide.
inline std::uint64_t quorum_weight(const NetworkEstimate& estimate, const Group& group, const Stake& members) {
  const QuorumRule rule = replica_traits(group).quorum;
  if (rule == QuorumRule::majority) return members.total() / 2 + 1;
  if (rule == QuorumRule::two_thirds || group.stake) return members.quorum();

  const std::uint64_t f = tolerated_weight(estimate, group, members);
  return rule == QuorumRule::all_but_f ? members.total() - f : (members.total() + f) / 2 + 1;
}

}  // namespace conclave

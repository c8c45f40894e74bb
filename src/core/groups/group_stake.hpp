// Weights of parts of a group of replicas, for code that serves every protocol.
#pragma once

#include <cstdint>

#include "core/component.hpp"
#include "core/stake.hpp"

namespace conclave {

/// The weight of the members for which the predicate holds. Without stake that is their number.
template <class Predicate>
std::uint64_t weight_where(const Group& group, const Predicate& predicate) {
  const Stake stake(group);
  std::uint64_t weight = 0;
  for (std::uint32_t rank = 0; rank < group.agents.count; rank++)
    if (predicate(group.agents[rank])) weight += stake.weight(rank);
  return weight;
}

inline bool tolerates_only_crashes(const Group& group) {
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
  return protocol && protocol->crash_faults_only;
}

/// True if a quorum of the group's protocol needs more than half of the weight, instead of two thirds.
inline bool decides_by_majority(const Group& group) {
  const QuorumRule rule = traits_of(ProtocolKind::kName, group.protocol).replica.quorum;
  return rule == QuorumRule::undeclared ? tolerates_only_crashes(group) : rule == QuorumRule::majority;
}

/// The largest faulty weight under which the group's protocol is safe and live. Requires members.
inline std::uint64_t tolerated_stake(const Group& group) {
  const Stake stake(group);
  return tolerates_only_crashes(group) ? (stake.total() - 1) / 2 : stake.most_faulty();
}

}  // namespace conclave

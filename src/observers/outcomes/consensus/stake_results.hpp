// What a consensus run reports about the groups that have stake.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>

#include "core/results/result_detail.hpp"
#include "core/roster.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"

namespace conclave {

/// The weights, the thresholds and the faulty shares of each group with stake, by the group's name. `accused` are the
/// agents that an honest one has accused. If members change, the results describe the last configuration in use.
nlohmann::ordered_json stake_results(const Roster& roster, const MemberChanges& changes,
                                     const std::set<AgentId>& accused, const ResultDetail& detail);

/// The weight in one configuration of the replicas for which the predicate holds.
template <class Predicate>
std::uint64_t weight_in(const Group& group, const ConfigurationPeriod& members, const Predicate& predicate) {
  std::uint64_t weight = 0;
  for (const AgentId id : group.agents)
    if (predicate(id)) weight += members.stake.weight(group.agents.rank(id));
  return weight;
}

/// Names the members of a group that have this weight together: "2 of 4 `replica`" without stake.
std::string replicas_text(const Group& group, const ConfigurationPeriod& members, std::uint64_t weight);

}  // namespace conclave

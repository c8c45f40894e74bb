#include "engine/setup/access_limits.hpp"

#include <algorithm>
#include <memory>

#include "core/groups/group_stake.hpp"
#include "core/link_rule.hpp"
#include "core/stake.hpp"

namespace conclave {

AccessLimits::AccessLimits(const Scenario& scenario, const std::vector<std::string>& host_names,
                           const std::vector<std::uint32_t>& placed) {
  std::shared_ptr<const std::vector<std::uint32_t>> shared;
  for (const LinkFault& fault : scenario.link_faults) {
    const auto bandwidth = fault.rule.make({scenario.roster, Stream(0, "check")})->bandwidth();
    if (!bandwidth) continue;
    if (!shared) shared = std::make_shared<const std::vector<std::uint32_t>>(placed);
    limits_.push_back(
        {*bandwidth, {fault.from, fault.until}, LinkScope(fault, false, scenario.roster.size(), host_names, shared)});
  }
}

std::optional<Bandwidth> AccessLimits::unavoidable(const Group& group, const AbsentVoters& absent,
                                                   const PeriodFilter& counts) const {
  std::vector<const Limit*> slowest_first;
  for (const Limit& limit : limits_)
    if (counts(limit.window)) slowest_first.push_back(&limit);
  std::ranges::stable_sort(slowest_first, {}, &Limit::bandwidth);

  const Stake stake(group);
  const std::uint64_t dispensable = tolerates_only_crashes(group) ? (stake.total() - 1) / 2 : stake.most_faulty();
  std::set<AgentId> left_out = absent.known;
  std::uint64_t weight = absent.leaders * (stake.total() / stake.members());
  for (const AgentId id : left_out) weight += stake.weight(group.agents.rank(id));
  for (const Limit* limit : slowest_first) {
    for (const AgentId id : group.agents) {
      if (!limit->scope.names(id) || !left_out.insert(id).second) continue;
      weight += stake.weight(group.agents.rank(id));
      if (weight > dispensable) return limit->bandwidth;
    }
  }
  return std::nullopt;
}

}  // namespace conclave

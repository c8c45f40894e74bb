#include "simulator/engine/setup/access_limits.hpp"

#include <algorithm>
#include <memory>
#include <set>

#include "core/component.hpp"
#include "core/groups/group_stake.hpp"
#include "core/link_rule.hpp"
#include "core/stake.hpp"

namespace conclave {

bool has_replicas(const Group& group) {
  return !traits_of(ProtocolKind::kName, group.protocol).replica.leader_timeout.empty();
}

AccessLimits::AccessLimits(const DeploymentDescription& deployment, const std::vector<std::string>& host_names,
                           const std::vector<std::uint32_t>& placed) {
  std::shared_ptr<const std::vector<std::uint32_t>> shared;
  for (const LinkFault* fault : deployment.permanent_faults) {
    const auto bandwidth = fault->rule.make({deployment.roster, Stream(0, "check")})->bandwidth();
    if (!bandwidth) continue;
    if (!shared) shared = std::make_shared<const std::vector<std::uint32_t>>(placed);
    limits_.push_back({*bandwidth, LinkScope(*fault, false, deployment.roster.size(), host_names, shared)});
  }
}

std::optional<Bandwidth> AccessLimits::on(AgentId id) const {
  std::optional<Bandwidth> lowest;
  for (const Limit& limit : limits_)
    if (limit.scope.names(id)) lowest = std::min(lowest.value_or(limit.bandwidth), limit.bandwidth);
  return lowest;
}

std::optional<Bandwidth> AccessLimits::unavoidable(const Group& group) const {
  if (limits_.empty()) return std::nullopt;
  std::vector<const Limit*> slowest_first;
  for (const Limit& limit : limits_) slowest_first.push_back(&limit);
  std::ranges::stable_sort(slowest_first, {}, &Limit::bandwidth);

  const Stake stake(group);
  const std::uint64_t dispensable = tolerates_only_crashes(group) ? (stake.total() - 1) / 2 : stake.most_faulty();
  std::set<AgentId> left_out;
  std::uint64_t weight = 0;
  for (const Limit* limit : slowest_first) {
    for (const AgentId id : group.agents) {
      if (!limit->scope.names(id) || !left_out.insert(id).second) continue;
      weight += stake.weight(group.agents.rank(id));
      if (weight > dispensable || !has_replicas(group)) return limit->bandwidth;
    }
  }
  return std::nullopt;
}

}  // namespace conclave

#include "simulator/run/results/usage/group_zones.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "simulator/engine/platform/placement.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

PlacementSummary count_hosts_in_use(const Placement& placement) {
  std::vector<std::uint32_t> agents(placement.hosts.size());
  for (const std::uint32_t host : placement.host_of_agent) agents[host]++;
  return {.hosts_in_use = static_cast<std::uint32_t>(std::ssize(agents) - std::ranges::count(agents, 0U)),
          .agents_per_host_max = std::ranges::max(agents)};
}

}  // namespace

PlacementSummary summarise_placement(const Scenario& scenario, const Placement& placement) {
  PlacementSummary summary = count_hosts_in_use(placement);

  const std::vector<std::string>& zones = placement.zones.names;
  for (std::size_t i = 0; zones.size() > 1 && i < scenario.groups.size(); i++) {
    const Group& group = scenario.roster.groups()[i];
    if (group.agents.count == 0) continue;
    std::map<std::uint32_t, std::uint32_t> counts;
    for (const AgentId id : group.agents) counts[placement.zones.of_host[placement.host_of_agent[index(id)]]]++;

    GroupZones& listed = summary.group_zones.emplace_back(GroupZones{group.name});
    for (const auto& [zone, count] : counts) listed.agents.emplace_back(zones[zone], count);
  }
  return summary;
}

}  // namespace conclave

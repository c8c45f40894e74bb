#include "run/results/usage/group_zones.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "engine/platform/placement.hpp"
#include "import/file_report.hpp"
#include "scenario/edition.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

namespace {

void note_empty_zones(const Scenario& scenario, const std::vector<std::string>& zones,
                      const std::set<std::uint32_t>& used, Advisories& advisories) {
  constexpr std::size_t kNamedMost = 3;
  std::vector<std::string> empty;
  for (std::uint32_t zone = 0; zone < zones.size(); zone++)
    if (!used.contains(zone)) empty.push_back(zones[zone]);
  if (empty.empty()) return;

  const bool has_regions = std::holds_alternative<RegionsPlatform>(scenario.platform);
  advisories.notes.push_back({"empty_zones",
                              fmt::format("no agent is in {}; `placement: spread` takes the {} in turn",
                                          listed_names(empty, kNamedMost), has_regions ? "regions" : "zones"),
                              {{"zones", empty}}});
}

PlacementSummary count_hosts_in_use(const Placement& placement) {
  std::vector<std::uint32_t> agents(placement.hosts.size());
  for (const std::uint32_t host : placement.host_of_agent) agents[host]++;
  return {.hosts_in_use = static_cast<std::uint32_t>(std::ssize(agents) - std::ranges::count(agents, 0U)),
          .agents_per_host_max = std::ranges::max(agents)};
}

}  // namespace

PlacementSummary summarise_placement(const Scenario& scenario, const Placement& placement, Advisories& advisories) {
  PlacementSummary summary = count_hosts_in_use(placement);

  const std::vector<std::string>& zones = placement.zones.names;
  std::set<std::uint32_t> used, used_by_default;
  std::size_t placed_by_default = 0;
  for (std::size_t i = 0; zones.size() > 1 && i < scenario.groups.size(); i++) {
    const Group& group = scenario.roster.groups()[i];
    if (group.agents.count == 0) continue;
    std::map<std::uint32_t, std::uint32_t> counts;
    for (const AgentId id : group.agents) counts[placement.zones.of_host[placement.host_of_agent[index(id)]]]++;

    GroupZones& listed = summary.group_zones.emplace_back(GroupZones{group.name});
    for (const auto& [zone, count] : counts) {
      listed.agents.emplace_back(zones[zone], count);
      used.insert(zone);
      if (!scenario.groups[i].hosts.empty()) continue;
      used_by_default.insert(zone);
      placed_by_default += count;
    }
  }

  const std::optional<PlacementOrder> order = stated_placement(scenario);
  if (!order && placed_by_default > used_by_default.size()) note_empty_zones(scenario, zones, used, advisories);
  if (order == PlacementOrder::spread && order != edition_defaults(scenario).placement && placed_by_default == 0)
    advisories.notes.push_back(
        {kNoEffect,
         fmt::format("`placement` has no effect, because {}",
                     zones.size() > 1 ? "every group has `hosts`" : "the platform has only one region or zone"),
         {{"option", "placement"}}});
  return summary;
}

}  // namespace conclave

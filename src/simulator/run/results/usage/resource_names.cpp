#include "simulator/run/results/usage/resource_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <utility>

#include "simulator/engine/platform/placement.hpp"
#include "simulator/import/file_report.hpp"

namespace conclave {

namespace {

/// `joint` stands between a single owner and the kind of the resource.
std::string named_by_agents(const ResourceUse& use, const Placement& placement, const Roster& roster,
                            std::string_view joint) {
  constexpr std::size_t kGroupsNamedMost = 3;
  const std::vector<AgentId> agents = agents_using(use, placement);
  if (agents.size() <= 1)
    return fmt::format("{}{}{}", agents.empty() ? use.owner : roster.name(agents.front()), joint, use.kind_text());

  std::vector<std::string> groups;
  for (const AgentId id : agents)
    if (const std::string& group = roster.group_of(id).name; groups.empty() || groups.back() != group)
      groups.push_back(group);
  return fmt::format("the {} of {} on {}", use.kind_text(), listed_names(groups, kGroupsNamedMost), use.owner);
}

}  // namespace

std::vector<AgentId> agents_using(const ResourceUse& use, const Placement& placement) {
  std::vector<AgentId> agents;
  if (use.kind == ResourceUse::Kind::core_link || use.is_device()) return agents;
  const auto host = static_cast<std::uint32_t>(std::ranges::find(placement.hosts, use.owner) - placement.hosts.begin());
  for (std::uint32_t i = 0; i < placement.host_of_agent.size(); i++)
    if (placement.host_of_agent[i] == host) agents.push_back(agent(i));
  return agents;
}

std::string resource_name(const ResourceUse& use, const Placement& placement, const Roster& roster) {
  if (use.kind == ResourceUse::Kind::core_link) return "the link " + use.owner;
  return named_by_agents(use, placement, roster, "'s ");
}

std::string resource_label(const ResourceUse& use, const Placement& placement, const Roster& roster) {
  return named_by_agents(use, placement, roster, " ");
}

nlohmann::ordered_json busiest_resources_value(const Metrics& metrics, ResourceUse device, const Placement& placement,
                                               const Roster& roster) {
  constexpr std::size_t kResourcesListed = 6;
  std::set<std::pair<ResourceUse::Kind, std::string>> listed;
  const auto is_unlisted = [&](const ResourceUse& use) { return !listed.contains({use.kind, use.owner}); };

  // A core link at which nothing can wait is never the bottleneck, but it can be among the busiest.
  Metrics with_all_links;
  with_all_links.hosts = metrics.hosts;
  with_all_links.links = metrics.links;
  for (TrunkUse& link : with_all_links.links) link.can_delay = true;

  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  while (list.size() < kResourcesListed) {
    const ResourceUse use = busiest_resource(list.empty() ? metrics : with_all_links, device, is_unlisted);
    if (use.utilisation <= 0) break;
    listed.emplace(use.kind, use.owner);
    if (use.is_device()) device = {};
    list.push_back({{"name", resource_label(use, placement, roster)}, {"utilisation", use.utilisation}});
  }
  return list;
}

}  // namespace conclave

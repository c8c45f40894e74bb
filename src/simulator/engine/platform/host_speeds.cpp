#include "simulator/engine/platform/host_speeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "core/text/wording.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/scenario/groups/host_speed.hpp"
#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

HostSpeeds::HostSpeeds(const Scenario& scenario) {
  if (std::ranges::none_of(scenario.groups, [](const GroupSection& group) { return group.host_speed != nullptr; }))
    return;

  const Placement placement = placement_among(scenario, planned_hosts(scenario.platform));
  const std::vector<std::uint32_t>& placed = placement.host_of_agent;
  const ComputeSpeed usual = std::visit(Overload{[](const PlatformFile& file) { return file.graph->section.speed; },
                                                 [](const auto& generated) { return generated.speed; }},
                                        scenario.platform);

  const Roster& roster = scenario.roster;
  for (std::size_t position = 0; position < scenario.groups.size(); position++) {
    const HostSpeedSetting* stated = scenario.groups[position].host_speed.get();
    const AgentRange agents = roster.groups()[position].agents;
    for (const AgentId id : agents) {
      const std::uint32_t host = placed[index(id)];
      const ComputeSpeed own = stated ? stated->of_rank(agents.rank(id)) : usual;
      const ComputeSpeed earlier = by_host_.try_emplace(placement.hosts[host], own).first->second;
      if (earlier == own) continue;

      const AgentId first = agent(static_cast<std::size_t>(std::ranges::find(placed, host) - placed.begin()));
      throw PlatformError(
          fmt::format("{} and {} differ in `host_speed` ({} and {}), but share the host `{}`; expected a host for each "
                      "of the {} (the platform has {}), or separate `hosts` for these agents",
                      roster.name(first), roster.name(id), text(earlier), text(own), placement.hosts[host],
                      counted(placed.size(), "agent"), placement.hosts.size()));
    }
  }
}

double HostSpeeds::of(const std::string& host, ComputeSpeed usual) const {
  const auto stated = by_host_.find(host);
  return static_cast<double>((stated == by_host_.end() ? usual : stated->second).flops);
}

}  // namespace conclave

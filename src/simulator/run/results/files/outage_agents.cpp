#include "simulator/run/results/files/outage_agents.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <nlohmann/json.hpp>
#include <variant>
#include <vector>

#include "core/link_rule.hpp"
#include "core/text/json.hpp"
#include "simulator/engine/network/link_faults.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/prepared_run.hpp"

namespace conclave {

namespace {

/// The hosts that an outage stops, or whose access link it cuts. A platform file can name and use its links in any way.
std::vector<std::uint32_t> hosts_of_outage(const OutageSection& outage, const Platform& platform,
                                           const std::vector<std::string>& hosts) {
  if (outage.host) return hosts_called(*outage.host, hosts, "outages");
  if (const auto* file = std::get_if<PlatformFile>(&platform); file && !file->graph) return {};

  for (std::uint32_t host = 0; host < hosts.size(); host++)
    if (outage.link == hosts[host] + ".link") return {host};
  return {};
}

/// Lists a pair of entry and agents for each limit of bandwidth. A leader is not known before the run.
nlohmann::ordered_json agents_under_limits(const Scenario& scenario, const Placement& placement) {
  auto limits = nlohmann::ordered_json::array();
  for (const LinkFault& fault : scenario.link_faults) {
    if (!fault.rule.make({scenario.roster, Stream(0, "check")})->bandwidth()) continue;
    const LinkScope scope(fault, false, scenario.roster.size(), placement.hosts,
                          std::make_shared<const std::vector<std::uint32_t>>(placement.host_of_agent));

    std::vector<std::uint32_t> agents;
    for (std::uint32_t number = 0; number < scenario.roster.size(); number++)
      if (scope.names(agent(number))) agents.push_back(number);
    limits.push_back(nlohmann::ordered_json::array({fault.entry, agents}));
  }
  return limits;
}

}  // namespace

std::string with_outage_agents(const std::string& header, const PreparedRun& run) {
  const Placement& placement = run.placement();
  const nlohmann::ordered_json limits = agents_under_limits(run.scenario(), placement);
  if (run.scenario().outages.empty() && limits.empty()) return header;

  std::vector<std::vector<std::uint32_t>> agents_of_host(placement.hosts.size());
  for (std::uint32_t number = 0; number < placement.host_of_agent.size(); number++)
    agents_of_host[placement.host_of_agent[number]].push_back(number);

  auto members = parse_json<nlohmann::ordered_json>(header);
  for (const OutageSection& outage : run.scenario().outages) {
    std::vector<std::uint32_t> agents;
    for (const std::uint32_t host : hosts_of_outage(outage, run.scenario().platform, placement.hosts))
      agents.insert(agents.end(), agents_of_host[host].begin(), agents_of_host[host].end());
    std::ranges::sort(agents);
    members["outage_agents"].push_back(agents);
  }
  if (!limits.empty()) members["limited_agents"] = limits;
  return json_line(members);
}

}  // namespace conclave

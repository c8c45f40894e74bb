#include "simulator/run/results/files/outage_agents.hpp"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <variant>
#include <vector>

#include "core/text/json.hpp"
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

}  // namespace

std::string with_outage_agents(const std::string& header, const PreparedRun& run) {
  if (run.scenario().outages.empty()) return header;
  const Placement& placement = run.placement();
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
  return json_line(members);
}

}  // namespace conclave

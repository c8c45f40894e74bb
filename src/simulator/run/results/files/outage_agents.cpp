#include "simulator/run/results/files/outage_agents.hpp"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <vector>

#include "core/text/json.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/prepared_run.hpp"

namespace conclave {

std::string with_outage_agents(const std::string& header, const PreparedRun& run) {
  if (run.scenario().outages.empty()) return header;
  const Placement& placement = run.placement();
  std::vector<std::vector<std::uint32_t>> agents_of_host(placement.hosts.size());
  for (std::uint32_t number = 0; number < placement.host_of_agent.size(); number++)
    agents_of_host[placement.host_of_agent[number]].push_back(number);

  auto members = parse_json<nlohmann::ordered_json>(header);
  for (const OutageSection& outage : run.scenario().outages) {
    std::vector<std::uint32_t> stopped;
    if (outage.host)
      for (const std::uint32_t host : hosts_called(*outage.host, placement.hosts, "outages"))
        stopped.insert(stopped.end(), agents_of_host[host].begin(), agents_of_host[host].end());
    std::ranges::sort(stopped);
    members["outage_agents"].push_back(stopped);
  }
  return json_line(members);
}

}  // namespace conclave

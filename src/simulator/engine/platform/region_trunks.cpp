#include "simulator/engine/platform/region_trunks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <simgrid/s4u.hpp>

namespace conclave {

void add_region_trunks(const RegionsPlatform& regions, const std::vector<simgrid::s4u::Host*>& hosts,
                       const std::vector<std::uint32_t>& placed, RouteTable& table) {
  if (table.on_demand()) return;
  const bool has_shared_links = !table.trunks.empty();

  std::vector<std::uint64_t> agents(table.zones);
  std::vector<std::size_t> region(table.zones);
  std::vector<SerialisationRate> fastest(table.zones, SerialisationRate(kBandwidthMin));
  for (const std::uint32_t host : placed) {
    const std::uint32_t zone = table.zone[host];
    fastest[zone] = faster(fastest[zone], table.access[host].up);
    if (agents[zone]++ > 0) continue;
    const auto name = std::ranges::find(regions.names, hosts[host]->get_englobing_zone()->get_name());
    region[zone] = static_cast<std::size_t>(name - regions.names.begin());
  }

  const std::uint64_t usual = regions.upload.value_or(regions.bandwidth).bits_per_second;
  const std::uint64_t core = regions.core_bandwidth.bits_per_second;
  for (std::uint32_t from = 0; from < table.zones; from++) {
    // A group's `access_link` may replace the usual upload, which the table holds only rounded.
    const std::uint64_t upload = fastest[from] == SerialisationRate(static_cast<double>(usual))
                                     ? usual
                                     : static_cast<std::uint64_t>(std::llround(fastest[from].bytes_per_second() * 8));
    if (has_shared_links || agents[from] <= core / upload) continue;

    table.trunks_between.resize(table.core.size());
    for (std::uint32_t to = 0; to < table.zones; to++) {
      if (region[from] == region[to]) continue;
      const auto [first, second] = std::minmax(region[from], region[to]);
      table.trunks_between[std::size_t{from} * table.zones + to] = {static_cast<std::uint32_t>(table.trunks.size())};
      table.trunks.push_back(
          {fmt::format("{}~{}_{}", regions.names[first], regions.names[second], first == region[from] ? "UP" : "DOWN"),
           static_cast<double>(core) / 8});
    }
  }

  for (std::size_t pair = 0; pair < table.trunks_between.size(); pair++)
    for (const std::uint32_t trunk : table.trunks_between[pair])
      table.trunks[trunk].has_one_queue = agents[pair / table.zones] == 1;
}

}  // namespace conclave

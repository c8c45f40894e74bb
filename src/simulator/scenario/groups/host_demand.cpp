#include "simulator/scenario/groups/host_demand.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <string_view>

#include "core/text/natural_order.hpp"

namespace conclave {

namespace {

/// The zones of which an entry of `hosts` means every host, as `eu` and `eu-*` do.
std::vector<std::size_t> whole_zones_of(std::string_view entry, const std::vector<std::string>& stems) {
  std::vector<std::size_t> zones;
  for (std::size_t zone = 0; zone < stems.size(); zone++)
    if (entry.ends_with('*') ? (stems[zone] + "-").starts_with(entry.substr(0, entry.size() - 1))
                             : entry == stems[zone])
      zones.push_back(zone);
  return zones;
}

/// How many of `agents` come to the place at `position` if they take `places` in turn.
std::uint32_t round_robin_share(std::uint32_t agents, std::size_t position, std::size_t places) {
  return static_cast<std::uint32_t>((agents + places - 1 - position) / places);
}

}  // namespace

std::vector<std::uint32_t> host_demand(const std::vector<std::string>& stems, std::span<const GroupSection> groups,
                                       PlacementOrder order) {
  std::vector<std::uint32_t> demand(stems.size());
  const auto distribute = [&demand](std::uint32_t agents, const std::vector<std::size_t>& zones) {
    for (std::size_t i = 0; i < zones.size(); i++) demand[zones[i]] += round_robin_share(agents, i, zones.size());
  };

  std::set<std::string_view> single_hosts;
  std::uint32_t unconstrained = 0;
  for (const GroupSection& group : groups) {
    if (group.hosts.empty()) unconstrained += group.count;
    for (std::size_t i = 0; i < std::min<std::size_t>(group.hosts.size(), group.count); i++) {
      const std::string_view entry = group.hosts[i];
      if (const std::vector<std::size_t> zones = whole_zones_of(entry, stems); !zones.empty())
        distribute(round_robin_share(group.count, i, group.hosts.size()), zones);
      else if (single_hosts.insert(entry).second)  // such as `eu-3`, or `*-0` for one host of each zone
        for (const std::size_t zone : whole_zones_of(entry.substr(0, entry.rfind('-')), stems)) demand[zone]++;
    }
  }

  if (order != PlacementOrder::spread) return demand;
  std::vector<std::size_t> by_first_host(stems.size());
  std::iota(by_first_host.begin(), by_first_host.end(), std::size_t{0});
  std::ranges::sort(by_first_host, natural_before, [&stems](std::size_t zone) { return stems[zone] + "-0"; });
  distribute(unconstrained, by_first_host);
  return demand;
}

}  // namespace conclave

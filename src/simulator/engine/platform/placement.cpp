#include "simulator/engine/platform/placement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <simgrid/s4u.hpp>
#include <variant>

#include "core/assert.hpp"
#include "core/diagnostics.hpp"
#include "simulator/engine/platform/host_separation.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

namespace {

/// The hosts that are called NAME-NUMBER, by that name. Each region hands them out in turn.
class RegionTurns {
 public:
  explicit RegionTurns(const std::vector<std::string>& hosts) {
    for (std::uint32_t host = 0; host < hosts.size(); host++) {
      const std::string_view name = hosts[host];
      const std::size_t dash = name.find_last_not_of("0123456789");
      if (dash < name.size() - 1 && name[dash] == '-') regions_[name.substr(0, dash)].hosts.push_back(host);
    }
    for (const std::string& name : hosts) regions_.erase(name);
  }

  bool contains(std::string_view name) const { return regions_.contains(name); }
  std::uint32_t next_host(std::string_view name) {
    Region& region = regions_.at(name);
    return region.hosts[region.turns++ % region.hosts.size()];
  }
  /// Adds the region to the pools when it is first asked for.
  std::uint32_t pool(std::string_view name, HostChoices& choices) {
    Region& region = regions_.at(name);
    if (!region.pool) {
      region.pool = static_cast<std::uint32_t>(choices.pools.size());
      choices.pools.push_back(region.hosts);
    }
    return *region.pool;
  }

 private:
  struct Region {
    std::vector<std::uint32_t> hosts;
    std::size_t turns = 0;
    std::optional<std::uint32_t> pool;
  };
  std::map<std::string_view, Region> regions_;
};

/// The order in which groups without `hosts` take them. No host is taken twice before all have an agent.
std::vector<std::uint32_t> default_host_order(const Scenario& scenario, std::size_t hosts, const HostZones& zones) {
  std::vector<std::uint32_t> order(hosts);
  std::iota(order.begin(), order.end(), 0u);
  if (placement_order(scenario) == PlacementOrder::packed) return order;
  CONCLAVE_ASSERT(zones.of_host.size() == hosts);
  std::vector<std::uint32_t> taken(zones.names.size()), turn(hosts);
  for (const std::uint32_t host : order) turn[host] = taken[zones.of_host[host]]++;
  std::ranges::sort(order, {}, [&](std::uint32_t host) { return std::pair(turn[host], zones.of_host[host]); });
  return order;
}

/// Appends the agents of a group that has `hosts`. Its entries take turns, and each hands out its hosts in turn.
void place_on_own_hosts(const GroupSection& group, const std::vector<std::string>& hosts, RegionTurns& regions,
                        std::vector<std::uint32_t>& placed, HostChoices& choices) {
  struct Entry {
    std::string_view region;           ///< empty unless the entry is the name of a region
    std::vector<std::uint32_t> hosts;  ///< empty for a region
    std::uint32_t choice = HostChoices::kNamedHost;
  };
  std::vector<Entry> entries;
  for (const std::string& pattern : group.hosts) {
    Entry& entry = entries.emplace_back();
    if (regions.contains(pattern)) {
      entry.region = pattern;
      entry.choice = regions.pool(pattern, choices);
      continue;
    }

    entry.hosts = hosts_called(pattern, hosts, fmt::format("group `{}`", group.name));
    if (pattern.find('*') == std::string::npos) continue;
    entry.choice = static_cast<std::uint32_t>(choices.pools.size());
    choices.pools.push_back(entry.hosts);
  }

  for (std::uint32_t rank = 0; rank < group.count; rank++) {
    const Entry& entry = entries[rank % entries.size()];
    const std::size_t turn = rank / entries.size();
    placed.push_back(entry.region.empty() ? entry.hosts[turn % entry.hosts.size()] : regions.next_host(entry.region));
    choices.of_agent.push_back(entry.choice);
  }
}

}  // namespace

Placement placement_on(const Scenario& scenario, const std::vector<simgrid::s4u::Host*>& hosts) {
  std::vector<HostInZone> named;
  named.reserve(hosts.size());
  for (simgrid::s4u::Host* host : hosts) named.push_back({host->get_name(), host->get_englobing_zone()->get_name()});
  return placement_among(scenario, named);
}

Placement placement_among(const Scenario& scenario, const std::vector<HostInZone>& hosts) {
  Placement placement;
  std::map<std::string_view, std::uint32_t> numbers;
  for (const auto& [name, zone] : hosts) {
    const auto [known, fresh] = numbers.try_emplace(zone, static_cast<std::uint32_t>(numbers.size()));
    if (fresh) placement.zones.names.push_back(zone);
    placement.zones.of_host.push_back(known->second);
    placement.hosts.push_back(name);
  }
  placement.host_of_agent = place_agents(scenario, placement.hosts, placement.zones);
  return placement;
}

bool matches(std::string_view pattern, std::string_view name) {
  // Where the last star was and what it stood for: on a mismatch it stands for one character more.
  std::size_t p = 0, n = 0, star = std::string_view::npos, covered = 0;
  while (n < name.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = p++;
      covered = n;
    } else if (p < pattern.size() && pattern[p] == name[n]) {
      p++, n++;
    } else if (star != std::string_view::npos) {
      p = star + 1;
      n = ++covered;
    } else {
      return false;
    }
  }
  while (p < pattern.size() && pattern[p] == '*') p++;
  return p == pattern.size();
}

std::vector<std::uint32_t> hosts_called(std::string_view pattern, const std::vector<std::string>& hosts,
                                        std::string_view who_asks) {
  std::vector<std::uint32_t> chosen;
  for (std::uint32_t host = 0; host < hosts.size(); host++)
    if (matches(pattern, hosts[host])) chosen.push_back(host);
  if (!chosen.empty()) return chosen;
  const std::string hint = suggestion(pattern, hosts);
  throw PlatformError(fmt::format("{}: no host of the platform is called `{}`; {}", who_asks, pattern, hint));
}

std::vector<std::uint32_t> place_agents(const Scenario& scenario, const std::vector<std::string>& hosts,
                                        const HostZones& zones) {
  const std::vector<std::uint32_t> order = default_host_order(scenario, hosts.size(), zones);
  std::vector<std::uint32_t> placed;
  placed.reserve(scenario.roster.size());
  std::uint32_t next = 0;
  const auto* file = std::get_if<PlatformFile>(&scenario.platform);
  const PlatformGraph* graph = file ? file->graph.get() : nullptr;
  std::optional<RegionTurns> regions;
  HostChoices choices;
  for (const GroupSection& group : scenario.groups) {
    if (!group.hosts.empty()) {
      if (!regions) regions.emplace(hosts);
      place_on_own_hosts(group, hosts, *regions, placed, choices);
      continue;
    }
    for (std::uint32_t i = 0; i < group.count; i++) {
      const AgentId id = agent(placed.size());
      const bool has_node = graph && graph->host_of_agent.contains(id);
      const std::uint32_t in_turn = order[next++ % order.size()];
      placed.push_back(has_node ? graph->host_of_agent.at(id) : in_turn);
      choices.of_agent.push_back(has_node ? HostChoices::kGraphNode : HostChoices::kAnyHost);
    }
  }
  CONCLAVE_ASSERT(zones.of_host.size() == hosts.size());
  separate_agents(placed, choices, zones.of_host);
  return placed;
}

std::vector<std::string> unused_outages(const Scenario& scenario, const Placement& placement) {
  const std::vector<std::string>& hosts = placement.hosts;
  std::vector<bool> occupied(hosts.size());
  for (const std::uint32_t host : placement.host_of_agent) occupied[host] = true;
  std::vector<std::string> notes;
  for (const OutageSection& outage : scenario.outages)
    if (outage.host && std::ranges::none_of(hosts_called(*outage.host, hosts, "outages"),
                                            [&](std::uint32_t host) { return occupied[host]; }))
      notes.push_back(fmt::format("the outage of `{}` has no effect: no agent runs there", *outage.host));
  return notes;
}

}  // namespace conclave

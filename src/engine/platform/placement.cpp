#include "engine/platform/placement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <variant>

#include "core/diagnostics.hpp"
#include "engine/platform/platform.hpp"
#include "scenario/platform_graph.hpp"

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

 private:
  struct Region {
    std::vector<std::uint32_t> hosts;
    std::size_t turns = 0;
  };
  std::map<std::string_view, Region> regions_;
};

}  // namespace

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

std::vector<std::uint32_t> place_agents(const Scenario& scenario, const std::vector<std::string>& hosts) {
  std::vector<std::uint32_t> placed;
  placed.reserve(scenario.roster.size());
  std::uint32_t next = 0;
  const auto* file = std::get_if<PlatformFile>(&scenario.platform);
  const PlatformGraph* graph = file ? file->graph.get() : nullptr;
  std::optional<RegionTurns> regions;
  for (const GroupSection& group : scenario.groups) {
    if (!regions && !group.hosts.empty()) regions.emplace(hosts);
    std::vector<std::variant<std::uint32_t, std::string_view>> own;  // hosts and regions
    for (const std::string& pattern : group.hosts) {
      if (regions->contains(pattern)) {
        own.emplace_back(std::string_view(pattern));
        continue;
      }
      const auto called = hosts_called(pattern, hosts, fmt::format("group `{}`", group.name));
      own.insert(own.end(), called.begin(), called.end());
    }
    for (std::uint32_t i = 0; i < group.count; i++) {
      if (!own.empty()) {
        const auto& place = own[i % own.size()];
        const auto* region = std::get_if<std::string_view>(&place);
        placed.push_back(region ? regions->next_host(*region) : std::get<std::uint32_t>(place));
        continue;
      }
      placed.push_back(next++ % static_cast<std::uint32_t>(hosts.size()));
      if (!graph) continue;
      const auto node = graph->host_of_agent.find(agent(placed.size() - 1));
      if (node != graph->host_of_agent.end()) placed.back() = node->second;
    }
  }
  return placed;
}

std::vector<std::string> unused_outages(const Scenario& scenario, const std::vector<std::string>& hosts) {
  std::vector<bool> occupied(hosts.size());
  for (const std::uint32_t host : place_agents(scenario, hosts)) occupied[host] = true;
  std::vector<std::string> notes;
  for (const OutageSection& outage : scenario.outages)
    if (outage.host && std::ranges::none_of(hosts_called(*outage.host, hosts, "outages"),
                                            [&](std::uint32_t host) { return occupied[host]; }))
      notes.push_back(fmt::format("the outage of `{}` has no effect: no agent runs there", *outage.host));
  return notes;
}

}  // namespace conclave

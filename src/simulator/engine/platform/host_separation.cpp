#include "simulator/engine/platform/host_separation.hpp"

#include <algorithm>
#include <optional>
#include <span>

namespace conclave {

namespace {

using HostSpan = std::span<const std::uint32_t>;

/// Removes the hosts up to the first that fits, and returns that one. A host that does not fit never will, so all
/// searches of one list together take linear time.
template <class Fits>
std::optional<std::uint32_t> take_fitting_host(HostSpan& hosts, const Fits& fits) {
  while (!hosts.empty()) {
    const std::uint32_t host = hosts.front();
    hosts = hosts.subspan(1);
    if (fits(host)) return host;
  }
  return std::nullopt;
}

/// The record of the hosts in use. Borrows its arguments.
class HostOccupancy {
 public:
  HostOccupancy(std::vector<std::uint32_t>& host_of_agent, const HostChoices& choices, std::size_t hosts)
      : host_of_agent_(host_of_agent),
        choices_(choices),
        pools_(choices.pools.begin(), choices.pools.end()),
        occupant_(hosts, kFree) {
    for (std::uint32_t agent = 0; agent < host_of_agent.size(); agent++)
      if (choices.of_agent[agent] == HostChoices::kGraphNode) occupy(host_of_agent[agent], agent);

    for (std::uint32_t agent = 0; agent < host_of_agent.size(); agent++) {
      const std::uint32_t choice = choices.of_agent[agent];
      if (is_free(host_of_agent[agent]) || choice == HostChoices::kNamedHost || choice == HostChoices::kGraphNode) {
        occupy(host_of_agent[agent], agent);
      } else if (choice == HostChoices::kAnyHost) {
        unconstrained_.push_back(agent);
      } else {
        pooled_.push_back(agent);
      }
    }
  }

  void move_within_pools() {
    const auto pool_size = [this](std::uint32_t agent) { return choices_.pools[choices_.of_agent[agent]].size(); };
    std::ranges::stable_sort(pooled_, {}, pool_size);  // a large pool can include a small one
    move_to_free_hosts(pooled_, [&](std::uint32_t agent) -> HostSpan& { return pools_[choices_.of_agent[agent]]; });
  }

  void make_room_in_pools() {
    auto spare_hosts = std::ranges::count(occupant_, kFree) - std::ssize(unconstrained_);
    std::vector<HostSpan> unasked(choices_.pools.begin(), choices_.pools.end());
    for (const std::uint32_t agent : pooled_) {
      if (spare_hosts <= 0) return;
      const auto vacated = [this](std::uint32_t host) { return move_away(occupant_[host]); };
      if (const auto host = take_fitting_host(unasked[choices_.of_agent[agent]], vacated)) {
        occupy(*host, agent);
        spare_hosts--;
      }
    }
  }

  void move_unconstrained(const std::vector<std::uint32_t>& zone_of_host) {
    if (unconstrained_.empty()) return;

    std::vector<std::vector<std::uint32_t>> hosts_of_zone(std::ranges::max(zone_of_host) + 1);
    std::vector<std::uint32_t> hosts;
    for (std::uint32_t host = 0; host < occupant_.size(); host++) {
      if (!is_free(host)) continue;
      hosts_of_zone[zone_of_host[host]].push_back(host);
      hosts.push_back(host);
    }

    // An agent prefers a host in its own zone.
    std::vector<HostSpan> zones(hosts_of_zone.begin(), hosts_of_zone.end());
    move_to_free_hosts(unconstrained_,
                       [&](std::uint32_t agent) -> HostSpan& { return zones[zone_of_host[host_of_agent_[agent]]]; });
    HostSpan anywhere = hosts;
    move_to_free_hosts(unconstrained_, [&](std::uint32_t) -> HostSpan& { return anywhere; });
  }

 private:
  static constexpr std::uint32_t kFree = UINT32_MAX;

  bool is_free(std::uint32_t host) const { return occupant_[host] == kFree; }
  void occupy(std::uint32_t host, std::uint32_t agent) {
    occupant_[host] = agent;
    host_of_agent_[agent] = host;
  }

  /// Returns false if the agent has no other host to go to. The caller must occupy its former host.
  bool move_away(std::uint32_t agent) {
    const std::uint32_t choice = choices_.of_agent[agent];
    if (choice == HostChoices::kAnyHost) unconstrained_.push_back(agent);
    if (choice >= pools_.size()) return choice == HostChoices::kAnyHost;

    const auto host = take_fitting_host(pools_[choice], [this](std::uint32_t each) { return is_free(each); });
    if (host) occupy(*host, agent);
    return host.has_value();
  }

  /// Leaves the agents in the list whose candidates are all in use.
  template <class Candidates>
  void move_to_free_hosts(std::vector<std::uint32_t>& agents, const Candidates& candidates_of) {
    std::vector<std::uint32_t> left;
    for (const std::uint32_t agent : agents) {
      const auto host = take_fitting_host(candidates_of(agent), [this](std::uint32_t each) { return is_free(each); });
      if (host) {
        occupy(*host, agent);
      } else {
        left.push_back(agent);
      }
    }
    agents.swap(left);
  }

  std::vector<std::uint32_t>& host_of_agent_;
  const HostChoices& choices_;
  std::vector<HostSpan> pools_;          ///< the part of each pool that may still have free hosts
  std::vector<std::uint32_t> occupant_;  ///< The agent on each host; of several, the last that has named it.
  std::vector<std::uint32_t> pooled_, unconstrained_;  ///< the agents that still need a host
};

}  // namespace

void separate_agents(std::vector<std::uint32_t>& host_of_agent, const HostChoices& choices,
                     const std::vector<std::uint32_t>& zone_of_host) {
  HostOccupancy occupancy(host_of_agent, choices, zone_of_host.size());
  occupancy.move_within_pools();
  occupancy.make_room_in_pools();
  occupancy.move_unconstrained(zone_of_host);
}

}  // namespace conclave

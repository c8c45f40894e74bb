// The hosts and links of a run. They do not depend on faults or the seed, so a variant copies them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/network/changing_links.hpp"
#include "simulator/engine/network/link_rate.hpp"
#include "simulator/engine/network/outages.hpp"
#include "simulator/engine/network/routes.hpp"

namespace conclave {

/// All that a sender needs to know of an agent, in one place: senders of single messages look all over their receivers.
struct alignas(32) Destination {
  std::uint32_t host;
  std::uint32_t zone;
  Duration down_latency;
  SerialisationRate down;  ///< of its host's access link
};

/// When profiles make an access link slower than at its best, by host and direction.
using SlowTimes = std::map<std::pair<std::uint32_t, AccessDirection>, std::vector<BandwidthCut>>;

class Topology;

/// The queries to SimGrid for a table of routes on demand. Their arguments are hosts.
struct RouteLookups {
  /// Adds a route to the topology that was built from the platform, and returns that topology.
  std::function<const Topology&(std::uint32_t from, std::uint32_t to)> add;
  std::function<SerialisationRate(std::uint32_t from, std::uint32_t to)> rate;
  std::function<Duration(std::uint32_t from, std::uint32_t to)> latency;
};

class Topology {
 public:
  RouteTable routes;
  ChangingLinks changing_links;
  SlowTimes slow_times;
  OutageSchedule outages;
  std::vector<Destination> destinations;  ///< by agent
  /// True if an access link carries both directions together.
  bool one_links = false;
  std::vector<double> core_speeds;  ///< by host, in operations per second

  /// A table on demand requires this before the next four functions. Copies of this topology must not outlive it.
  void set_lookups(RouteLookups lookups) { lookups_ = std::move(lookups); }
  /// Adds the route between two hosts to a table on demand. Throws PlatformError if there is none.
  void look_up_route(std::uint32_t from, std::uint32_t to);
  /// Does so if the table is on demand and lacks the route.
  void look_up_if_new(std::uint32_t from, std::uint32_t to) {
    if (routes.on_demand() && from != to &&
        !routes.looked_up.contains(RouteTable::pair(routes.zone[from], routes.zone[to])))
      look_up_route(from, to);
  }
  /// The slowest link between two hosts, for a table on demand that flows do not fill.
  SerialisationRate route_rate(std::uint32_t from, std::uint32_t to) const { return lookups_.rate(from, to); }
  /// The latency between two hosts, for such a table.
  Duration route_latency(std::uint32_t from, std::uint32_t to) const { return lookups_.latency(from, to); }

  /// True if no core link changes its rate or is switched off.
  bool has_constant_trunks() const { return !changing_links.any() && outages.links.empty(); }
  /// When the host of a running agent is next switched off.
  Time next_outage(const Agent& agent) const {
    if (outages.hosts.empty()) return kNever;
    const OutageList& own = outages.of_host(agent.host);
    return agent.outage < own.size() ? own[agent.outage].from : kNever;
  }

 private:
  RouteLookups lookups_;
};

}  // namespace conclave

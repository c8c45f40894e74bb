// The least and greatest latencies of the routes to all agents, and their lowest rate, after a sender's access link.
#pragma once

#include <algorithm>

#include "simulator/engine/state/topology.hpp"

namespace conclave {

struct RouteExtremes {
  Duration core_least = Duration::max(), core_most{};
  Duration down_least = Duration::max(), down_most{};
  SerialisationRate slowest;

  /// Requires a whole table of routes, and an agent.
  explicit RouteExtremes(const Topology& topology) {
    for (const RouteTable::Core& core : topology.routes.core) {
      core_least = std::min(core_least, core.latency);
      core_most = std::max(core_most, core.latency);
      slowest = slower(slowest, core.rate);
    }
    for (const Destination& to : topology.destinations) {
      down_least = std::min(down_least, to.down_latency);
      down_most = std::max(down_most, to.down_latency);
      slowest = slower(slowest, to.down);
    }
  }
};

}  // namespace conclave

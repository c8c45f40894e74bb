// Records when one copy of a message uses the links of its route, so that flows can yield to it.
#pragma once

#include <cstdint>

#include "simulator/engine/network/inflow.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

struct CopyOnRoute {
  AgentId to;
  std::uint64_t bytes;
  Time enters_uplink;
  Time enters_core;  ///< It is later than `enters_uplink` if the copy queues at a slower core link.
  Feed feed;
  Time tail;  ///< It is that of the WireCopy, or kNever if the copy is lost on its way.
};

/// Requires that the simulation has a MessageTraffic. A copy of one packet is added only to its receiver's link.
void count_copy(Simulation& simulation, const Agent& from, const CopyOnRoute& copy);

}  // namespace conclave

// Builds the hosts and links of `platform.graph` in SimGrid. SimGrid's own routing counts hops or stores all pairs, so
// the routes are computed here when they are needed.
#pragma once

#include <simgrid/forward.h>

#include <memory>
#include <vector>

#include "simulator/engine/platform/host_speeds.hpp"
#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

/// The most nodes of a graph on which flows and transfers are possible, because SimGrid needs a table of all pairs for
/// them.
inline constexpr std::size_t kGraphFlowHostsMax = 2048;

void build_graph_platform(simgrid::s4u::Engine& engine, std::shared_ptr<const PlatformGraph> graph,
                          const HostSpeeds& speeds);

/// Works as Host::route_to() does, but also for the hosts of a graph.
void find_route(const simgrid::s4u::Host& from, const simgrid::s4u::Host& to, std::vector<simgrid::s4u::Link*>& links,
                double& latency);

/// Gives SimGrid the routes between two hosts of a graph. Call it before a flow between any two. Throws PlatformError.
void prepare_flow(const simgrid::s4u::Host& from, const simgrid::s4u::Host& to);

}  // namespace conclave

// The links between generated regions, where each sender has them to itself.
#pragma once

#include <cstdint>
#include <vector>

#include "simulator/engine/network/routes.hpp"
#include "simulator/engine/platform/platform.hpp"

namespace conclave {

/// Adds a trunk for each direction that the agents of a region could fill, so that its load is measured.
/// Links that flows or TCP share are trunks already, and have the same names. `placed` gives each agent's host.
void add_region_trunks(const RegionsPlatform& regions, const std::vector<simgrid::s4u::Host*>& hosts,
                       const std::vector<std::uint32_t>& placed, RouteTable& table);

}  // namespace conclave

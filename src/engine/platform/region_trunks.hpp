// The links between generated regions, where each sender has them to itself.
#pragma once

#include <cstdint>
#include <vector>

#include "engine/network/routes.hpp"
#include "engine/platform/platform.hpp"

namespace conclave {

/// Adds a trunk for each direction that the agents of a region could overload together, so that its load is measured.
/// The trunks have the names of the shared links, and take no bandwidth from flows. `placed` gives each agent's host.
void add_region_trunks(const RegionsPlatform& regions, const std::vector<simgrid::s4u::Host*>& hosts,
                       const std::vector<std::uint32_t>& placed, RouteTable& table);

}  // namespace conclave

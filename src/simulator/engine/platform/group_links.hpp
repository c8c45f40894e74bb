// Gives the hosts of a group the link that its key `access_link` describes.
#pragma once

#include <cstdint>
#include <vector>

#include "simulator/engine/platform/platform.hpp"

namespace conclave {

/// Changes the links of a generated platform or a graph, before its routes are read. `placed` is the host of each
/// agent. Throws PlatformError if groups with different links share a host.
void set_group_links(const Scenario& scenario, const std::vector<simgrid::s4u::Host*>& hosts,
                     const std::vector<std::uint32_t>& placed);

}  // namespace conclave

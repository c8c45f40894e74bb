// What a platform file declares and a run does not use.
#pragma once

#include <vector>

#include "core/advisory.hpp"

namespace simgrid::s4u {
class Engine;
class Host;
}  // namespace simgrid::s4u

namespace conclave {

/// Notes on disks, further power states and the properties of hosts and links. `energy` says that wattages are used.
std::vector<Advisory> ignored_declarations(const simgrid::s4u::Engine& engine,
                                           const std::vector<simgrid::s4u::Host*>& hosts, bool energy);

}  // namespace conclave

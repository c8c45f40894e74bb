// Finds the declarations of a platform file that a run does not use.
#pragma once

#include <string>
#include <vector>

#include "core/advisory.hpp"

namespace simgrid::s4u {
class Engine;
class Host;
}  // namespace simgrid::s4u

namespace conclave {

/// Notes on disks, further power states and the properties of hosts and links. `energy` says that wattages are used.
/// `fatpipe_clusters` are the clusters that ask for unshared links, which get a note unless SimGrid has built them so.
/// `ignored_speeds` are the hosts whose speed profile would have to slow the handling of inputs.
std::vector<Advisory> ignored_declarations(const simgrid::s4u::Engine& engine,
                                           const std::vector<simgrid::s4u::Host*>& hosts, bool energy,
                                           const std::vector<std::string>& fatpipe_clusters,
                                           const std::vector<std::string>& ignored_speeds);

}  // namespace conclave

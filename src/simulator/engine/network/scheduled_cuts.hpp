// Gives observers the partitions and link outages of a simulation.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/event.hpp"

namespace conclave {

struct Simulation;

/// Gives the cuts to the FaultRecorder among the observers, and to each LinkCutsReader. They outlive the simulation.
/// Each LinkRateReader borrows the simulation's link faults, and lends it a MulticastLog. There may be only one.
void share_link_cuts(Simulation& simulation, const std::vector<std::string>& hosts,
                     std::span<Observer* const> observers);

}  // namespace conclave

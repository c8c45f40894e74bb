// Gives observers the partitions and link outages of a simulation.
#pragma once

#include <string>
#include <vector>

namespace conclave {

class FaultRecorder;
struct Simulation;

/// Gives the recorder the cuts that its readers need. They outlive the simulation.
void share_link_cuts(Simulation& simulation, const std::vector<std::string>& hosts, FaultRecorder& recorder);

}  // namespace conclave

// Gives observers the partitions and link outages of a simulation.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace conclave {

class FaultRecorder;
class LinkScope;
struct Simulation;

/// Returns the partitions and the total losses. `placed` has the host of each agent.
std::vector<LinkScope> blocked_links(const Simulation& simulation, const std::vector<std::string>& hosts,
                                     const std::vector<std::uint32_t>& placed);

/// Returns the faults that lose only some of the messages on their links, but of any kind. TCP repairs such losses.
std::vector<LinkScope> lossy_links(const Simulation& simulation, const std::vector<std::string>& hosts,
                                   const std::vector<std::uint32_t>& placed);

/// Gives the recorder the cuts that its readers need. They outlive the simulation.
void share_link_cuts(Simulation& simulation, const std::vector<std::string>& hosts, FaultRecorder& recorder);

}  // namespace conclave

// How much of hosts and links a run has used, and how long messages waited for them: the part of the metrics that says
// what is the bottleneck.
#pragma once

#include <string>
#include <vector>

#include "engine/network/trunk_loads.hpp"
#include "engine/platform/platform.hpp"
#include "engine/simulation.hpp"

namespace conclave {

/// Writes the run's use up to this time into its metrics. Adds a warning for each host whose agents have together sent
/// or received more than its access link could carry.
void note_usage(const Simulation& simulation, const std::vector<simgrid::s4u::Host*>& hosts, const TrunkLoads& trunks,
                Time until, Metrics& metrics, std::vector<Advisory>& warnings);

}  // namespace conclave

// Replaces SimGrid in a search, whose executions must not move its clock. Each activity runs as if it were alone.
#pragma once

#include "simulator/engine/executor.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

/// Runs the simulation to its end.
void run_without_sharing(const Simulation& simulation, Executor& executor);

}  // namespace conclave

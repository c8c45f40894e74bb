// Tells observers that a run has nothing scheduled at its end.
#pragma once

#include <span>

#include "core/event.hpp"

namespace conclave {

struct Simulation;

/// Calls each IdleRunReader among the observers if the run is idle. Requires that the run is over, and that SimGrid
/// has no activity of an agent.
void report_idle_run(const Simulation& simulation, std::span<Observer* const> observers);

}  // namespace conclave

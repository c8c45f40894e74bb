// Tells observers that a run has nothing scheduled at its end.
#pragma once

#include <span>

#include "core/event.hpp"

namespace conclave {

struct Metrics;
struct Simulation;

/// True if a copy of a message is neither delivered nor dropped.
bool has_messages_in_flight(const Metrics& metrics);

/// Calls each IdleRunReader among the observers if the run is idle. Requires that the run is over, and that SimGrid
/// has no activity of an agent.
void report_idle_run(const Simulation& simulation, std::span<Observer* const> observers);

}  // namespace conclave

// Finds out whether a run has nothing scheduled at its end.
#pragma once

namespace conclave {

struct Metrics;
struct Simulation;

/// True if a copy of a message is neither delivered nor dropped.
bool has_messages_in_flight(const Metrics& metrics);

/// Requires that the run is over, and that SimGrid has no activity of an agent.
bool has_nothing_pending(const Simulation& simulation);

}  // namespace conclave

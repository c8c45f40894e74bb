// Finds the liveness checks whose verdict the end of the run has decided, and not the system. rule_on() judges them.
#pragma once

#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/run/results/phases/verdicts.hpp"

namespace conclave {

class LivenessBounds;

/// Adds the fact `shortened` to each violation of a derived bound that would be longer with a later `stop_at`.
void add_shortened_bounds(const LivenessBounds& bounds, const FinishedRun& run, std::vector<CheckResult>& checks);

/// Adds the fact `open` to each check that has left most work of a kind, or of one agent, undecided.
void add_open_work(const FinishedRun& run, const UndoneWork& undone, std::vector<CheckResult>& checks);

}  // namespace conclave

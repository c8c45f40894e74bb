// Makes a liveness check untested if the end of the run, and not the system, has decided its verdict.
#pragma once

#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/run/results/phases/verdicts.hpp"

namespace conclave {

class LivenessBounds;

/// Withdraws the violations of a derived bound that would be longer with a later `stop_at`.
void withdraw_shortened_bounds(const LivenessBounds& bounds, const FinishedRun& run, std::vector<CheckResult>& checks);

/// Withdraws the passes of checks that have left most work of a kind, or of one agent, undecided. `expect` can accept
/// that.
void withdraw_unjudged_passes(const FinishedRun& run, const Measurements& measurements, Verdicts& verdicts);

}  // namespace conclave

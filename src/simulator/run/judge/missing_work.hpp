// Finds a run in which nothing has offered work, and what would offer some. rule_on() judges its checks.
//
// Such a run is idle if no message was sent, no protocol's timer fired, nothing was computed or transferred, and no
// program ran. That is decided from the run alone, because a checker can count the start of an agent as a case.
#pragma once

#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/run/results/phases/verdicts.hpp"

namespace conclave {

/// Adds the fact `missing_work` to all checks of an idle run. In another run without work, it adds the fact to the
/// checks that fail because none has evidence.
void add_missing_work(const FinishedRun& run, const Measurements& measurements, Verdicts& verdicts);

}  // namespace conclave

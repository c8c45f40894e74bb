// An outcome sees false suspicions, but not the latencies of the messages that explain them.
#pragma once

#include <vector>

#include "core/advisory.hpp"
#include "core/estimate.hpp"
#include "simulator/run/results/phases/finished_run.hpp"

namespace conclave {

/// Adds a timeout that is long enough to each note `false_suspicions`, if no message was lost and the slowest one can
/// have made a heartbeat late.
void add_sufficient_timeouts(const FinishedRun& run, const NetworkEstimate& estimate, Advisories& advisories);

}  // namespace conclave

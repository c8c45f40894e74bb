// Names the faults that were still delaying messages when a run ended with overdue work. Work that never completes has
// no critical path, so its waits cannot show such a fault.
#pragma once

#include "core/results/run_cause.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

/// Adds nothing if one of the `causes` is a lost quorum or another broken assumption, or divides the waits.
void add_lasting_delays(const RunEvidence& evidence, RunCauses& causes);

}  // namespace conclave

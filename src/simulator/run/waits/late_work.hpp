// The cause of a missed deadline or of a missed latency of `expect`: the parts of the late units alone.
#pragma once

#include "core/results/run_cause.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

/// Returns one cause for each kind of work that has completed too late. Units that never ended have no path, so other
/// causes must explain them.
RunCauses late_work_causes(const RunFacts& facts, const RunEvidence& evidence);

}  // namespace conclave

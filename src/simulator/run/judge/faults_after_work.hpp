// Finds a fault that acted only when all work had ended.
//
// Such a fault has tested nothing if it began more than the longest latency after the last work. The exceptions are
// that Poisson arrivals could have lasted until then, that an agent which has missed work restarts after its end, and
// that something can examine the fault: a check of membership, `durability` after a restart, a safety check after a
// loss of state, or a user's component.
#pragma once

#include <span>

#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

/// Gives a warning for a fault that has tested nothing. It gives only a note if a check can have examined the fault's
/// effect, or if the fault could meet work with another seed.
Advisories find_faults_after_work(const RunEvidence& evidence, std::span<const TriggeredFault> faults);

}  // namespace conclave

// Compares the faults of a run with what its components assume (the traits `links` and `assumptions`), and with what
// its checkers assume: that a group has an honest agent.
#pragma once

#include "core/checker.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

/// Returns a clause about lost messages, which names a layer that delivers every message once.
std::string reliable_layer_remedy();

/// Returns the broken assumptions that can explain a failed check, or else the incomplete work. For a run that passes,
/// it notes a group that is Byzantine only because it loses or delays messages. Requires `facts.faults`.
std::vector<std::string> name_broken_assumptions(const RunFacts& facts, const RunEvidence& evidence,
                                                 Advisories& advisories);

}  // namespace conclave

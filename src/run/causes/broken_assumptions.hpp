// Compares the faults of a run with what its components assume (the traits `links` and `assumptions`), and with what
// its checkers assume: that a group has an honest agent.
#pragma once

#include "core/checker.hpp"
#include "run/results/phases/run_evidence.hpp"

namespace conclave {

/// If a check has failed, returns the broken assumptions. Otherwise it notes a group that is
/// Byzantine only because it loses or delays messages. Requires `facts.faults`.
std::vector<std::string> name_broken_assumptions(const RunFacts& facts, const RunEvidence& evidence,
                                                 Advisories& advisories);

}  // namespace conclave

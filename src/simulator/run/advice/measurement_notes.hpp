// Notes about a sound run whose figures probably do not measure what its author meant.
#pragma once

#include <vector>

#include "core/advisory.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

/// Returns a note `warm_up` if the start of the run distorts `performance`, and `dropped_work` for work that expired or
/// was refused.
std::vector<Advisory> measurement_notes(const RunEvidence& evidence);

}  // namespace conclave

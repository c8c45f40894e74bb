// Finds a run whose throughput and latency are those of its clients, and not of the system that they call.
#pragma once

#include <optional>

#include "core/advisory.hpp"
#include "simulator/engine/run.hpp"

namespace conclave {

struct RunEvidence;

/// A note if the busiest resource of the run limits the work, and belongs to agents that only offer it.
std::optional<Advisory> load_generator_note(const PreparedRun& run, const RunEvidence& evidence);

}  // namespace conclave

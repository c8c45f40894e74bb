// A derived size of batches ignores permanent faults that a quorum can avoid, and a crash can take that quorum away.
#pragma once

#include <span>

#include "core/advisory.hpp"
#include "core/estimate.hpp"
#include "core/results/run_cause.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Adds a possible cause of overdue work for each group whose `batch_bytes` does not allow for a permanent limit or for
/// permanent loss under TCP, unless one of the notes is about that option already.
void add_oversized_batch_causes(const NetworkEstimate& estimate, const Scenario& scenario,
                                std::span<const Advisory> notes, RunCauses& causes);

}  // namespace conclave

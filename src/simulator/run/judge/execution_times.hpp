// The time that executors can add to the recovery of a sound system, for its liveness bounds. Each result is that of
// the slowest executor of any agent, and zero without `execution`.
#pragma once

#include "core/estimate.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The time for the largest block that the workloads can fill.
Duration longest_block_execution(const Scenario& scenario, const NetworkEstimate& estimate);

/// The time in which a replica that joins, or restarts without its state, executes the log of the others. It answers
/// nothing meanwhile.
Duration longest_replay_execution(const Scenario& scenario, const NetworkEstimate& estimate);

}  // namespace conclave

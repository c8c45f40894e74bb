// Shrinks a list of faults to a few that name their messages and steps, and that fail also if the seed or the latencies
// change a little.
#pragma once

#include "tools/explorer/adversary.hpp"
#include "tools/explorer/shrinking/fault_trials.hpp"

namespace conclave {

/// Requires that `failing` is established in the trials. Faults may grow, and be replaced by others, as far as the
/// fault model admits; without one they only grow. Returns false if it ended at its limit of work. If the trials throw,
/// `failing` is the best case so far.
bool shrink_exactly(FaultTrials& trials, FaultCase& failing, const Adversary* model);

}  // namespace conclave

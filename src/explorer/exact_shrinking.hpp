// Shrinks a list of faults to a few that name their messages and steps, and that fail also if the seed or the latencies
// change a little.
#pragma once

#include "explorer/fault_trials.hpp"

namespace conclave {

/// Requires that `failing` is established in the trials. With `may_lengthen`, delays and downtimes may grow by up to a
/// hop, and the faults of a link may spread to the messages between them. Returns false if it ended at its limit of
/// work. If the trials throw, `failing` is the best case so far.
bool shrink_exactly(FaultTrials& trials, FaultCase& failing, bool may_lengthen);

}  // namespace conclave

// Explains a counterexample by its faults: what each one does, and how the execution differs without it.
#pragma once

#include <string>
#include <vector>

#include "tools/explorer/shrinking/fault_trials.hpp"

namespace conclave {

/// One sentence for each event: the fault, and then its first consequences.
using FaultStory = std::vector<std::string>;

/// Returns a story for each fault, in the order of the list. No consequence appears twice, and none that follows the
/// violation. The last story ends with the violation. Requires that the case is established.
std::vector<FaultStory> explain_faults(FaultTrials& trials, const FaultCase& failing);

}  // namespace conclave

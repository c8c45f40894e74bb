// Explains a counterexample by its faults: what each one does, and how the execution differs without it.
#pragma once

#include <string>
#include <vector>

#include "explorer/fault_trials.hpp"

namespace conclave {

/// A few sentences for each fault, in the order of the list.
std::vector<std::string> explain_faults(FaultTrials& trials, const FaultCase& failing);

}  // namespace conclave

// The examples that behaviours and link rules declare, rewritten for the user's own scenario.
#pragma once

#include <string>

#include "simulator/scenario/schema/remedies.hpp"

namespace conclave {

/// Returns a line for each fault that this mistaken entry of the document's `faults` may mean, with the document's own
/// agents. It is empty if the entry resembles no fault.
std::string example_of_fault(const Value& entry, const Value& document, const TrialLoad& load);

}  // namespace conclave

// A complete scenario around the example that a behaviour or link rule declares.
#pragma once

#include <set>
#include <string>

#include "simulator/scenario/schema/remedies.hpp"

namespace conclave {

/// The families of the protocols and layers that a scenario's document names, and `any`.
std::set<std::string> families_in_use(const Value& document);

/// Returns a scenario that `load` has accepted, with the faults that this mistaken entry of the document's `faults`
/// may mean. It is empty if the entry resembles no fault, or if no example loads.
std::string example_of_fault(const Value& entry, const Value& document, const TrialLoad& load);

}  // namespace conclave

// Replaces the faults of a loaded scenario, without loading it again.
#pragma once

#include <optional>
#include <vector>

#include "core/value.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// `faults` are entries as one writes them. Returns nothing if the loader rejects them. The `line` of each link fault
/// is the position of its entry, from 1. Scenario::resolved is not changed.
std::optional<Scenario> with_other_faults(const Scenario& scenario, std::vector<Value> faults);

}  // namespace conclave

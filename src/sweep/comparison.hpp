// The console's answer to a sweep: for each metric, the designs against the first parameter, with the paired
// differences to the first design.
#pragma once

#include <string>

#include "sweep/store.hpp"
#include "sweep/where.hpp"

namespace conclave {

/// Empty if the sweep names no metrics, or no selected run has one.
std::string comparison_text(const Store& store, const SweepPlan& plan, const Where& where);

}  // namespace conclave

// Derived timers allow for the highest load of the whole run, so a late peak can slow down an early failover.
#pragma once

#include <vector>

#include "core/advisory.hpp"
#include "core/estimate.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Adds that reason to each note about a timer that would be at most half as long if the load never exceeded its
/// highest level until `first_fault`. It finds out by deriving the timer again.
void explain_timers_by_later_peak(const Scenario& scenario, const NetworkEstimate& estimate, Time first_fault,
                                  Advisories& advisories);

}  // namespace conclave

// The list of the schedules with a single deviation.
#pragma once

#include <vector>

#include "explorer/adversary.hpp"
#include "explorer/execution/schedule_runner.hpp"

namespace conclave {

/// Every deviation of the fault model that is worth trying alone. The messages of each injection point are lost, or
/// late, for one receiver, for all but one or for all, or they are duplicated. Each field of a Byzantine agent's
/// messages is altered. A twin alone makes no difference, because it has heard the same. Requires the execution's
/// timers.
std::vector<Deviation> single_deviations(const Execution& execution, const Roster& roster, const Adversary& adversary,
                                         Duration hop);

}  // namespace conclave

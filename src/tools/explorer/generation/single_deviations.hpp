// The list of the schedules with a single deviation.
#pragma once

#include <vector>

#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"

namespace conclave {

/// Lists the deviations of the fault model that are most worth trying alone:
///
///   - The messages of each injection point are lost, or late, for one of their receivers, for all but one or for all,
///     or they are duplicated.
///   - The same happens to each of its first kFirstMessagesPerLink messages on a link alone.
///   - Each field of a Byzantine agent's messages is altered. A twin alone makes no difference, because it has heard
///     the same.
///   - The faults of single_power_failures() and single_timed_faults(), and clocks at their bounds.
///
/// Requires an execution of ScheduleRunner::run_with_timers().
std::vector<Deviation> single_deviations(const Execution& execution, const Roster& roster, const Adversary& adversary,
                                         Duration hop);

}  // namespace conclave

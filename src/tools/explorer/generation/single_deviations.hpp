// The list of the schedules with a single deviation.
//
// The list comes from the execution without faults. Messages with the same sender, kind, view and slot get the same
// deviation. A delay lasts a few latencies, or ends just before or after one of up to 3 pending deadlines, or long
// after them. After each of the first 128 distinct steps, its agent is restarted, paused or cut off.
#pragma once

#include <vector>

#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"

namespace conclave {

/// Lists the deviations of the fault model that are most worth trying alone:
///
///   - The messages of each injection point are lost, or late, for one of their receivers, for all but one or for all,
///     or they are duplicated.
///   - The same happens to each of its first kFirstMessagesPerLink messages on a link alone, so that it can be
///     overtaken by the next.
///   - Each field of a Byzantine agent's messages is altered. A twin alone makes no difference, because it has heard
///     the same.
///   - The faults of single_power_failures() and single_timed_faults(), and clocks at their bounds.
///
/// Requires an execution of ScheduleRunner::run_with_timers().
std::vector<Deviation> single_deviations(const Execution& execution, const Roster& roster, const Adversary& adversary,
                                         Duration hop);

}  // namespace conclave

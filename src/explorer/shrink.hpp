// Minimises a failing schedule while keeping its violation.
#pragma once

#include "explorer/schedule_runner.hpp"

namespace conclave {

/// Removes deviations, then receivers and time from those that are left, as long as the same check fails on the same
/// subject. If the runner throws ExecutionStopped, `found` is the smallest counterexample so far.
void shrink(ScheduleRunner& runner, Counterexample& found);

}  // namespace conclave

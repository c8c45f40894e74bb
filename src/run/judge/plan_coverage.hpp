// Compares what a scenario has planned with what its run has reached: workloads with the rows of their tables, changes
// of members, and tracks. FaultCoverage does so for faults and outages, because it needs their events.
#pragma once

#include "run/results/report.hpp"
#include "run/results/work/work_ledger.hpp"

namespace conclave {

/// Warns of each part that never began, notes each shortened workload, and sets `never_offered`. Requires the report's
/// result.
void compare_plan_with_run(const WorkLedger& ledger, const NetworkEstimate& estimate, Report& report);

}  // namespace conclave

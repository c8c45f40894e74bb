// Compares what a scenario has planned with what its run has reached: faults, outages, workloads with the rows of their
// tables, changes of members, and tracks.
#pragma once

#include "run/judge/fault_coverage.hpp"
#include "run/results/report.hpp"

namespace conclave {

/// Warns of each part that never began, notes each shortened workload, and sets `never_offered` and `injected_faults`.
/// Requires the report's result.
void compare_plan_with_run(const FaultCoverage& faults, const NetworkEstimate& estimate, Report& report);

}  // namespace conclave

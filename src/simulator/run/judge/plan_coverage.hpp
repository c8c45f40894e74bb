// Compares what a scenario has planned with what its run has reached: workloads with the rows of their tables, changes
// of members, and tracks. FaultCoverage does so for faults and outages, because it needs their events.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/work/work_ledger.hpp"

namespace conclave {

/// Warns of each part that never began, and notes each shortened workload. Returns the number of requests that were
/// never offered, by their kind of work.
std::map<std::string, std::uint64_t> compare_plan_with_run(const WorkLedger& ledger, const NetworkEstimate& estimate,
                                                           const FinishedRun& run, Advisories& advisories);

}  // namespace conclave

// The one period that all shares and bottlenecks of a run refer to.
#pragma once

#include <span>

#include "engine/run.hpp"
#include "observe/work_account.hpp"

namespace conclave {

/// Sets the period in the result's end, and makes the usage in its metrics refer to it. The period lasts from the first
/// offer to the end of the last unit of a workload, or to the run's last activity if one is still open. It is the whole
/// run if there is no such work, or if the work takes no time.
void apply_measurement_period(std::span<const WorkAccount* const> accounts, RunResult& result);

}  // namespace conclave

// The table of work in a run's summary.
#pragma once

#include <vector>

#include "simulator/run/results/report.hpp"
#include "tools/cli/run/instance_summary.hpp"

namespace conclave {

/// A heading and an aligned row for each kind of work, or nothing if there is none. A row can have a second line with
/// remarks. The short summary leaves out the scenario's warm-up, and gaps in service that are just an ordinary latency.
std::vector<InstanceLine> work_rows(const Report& report, bool full);

}  // namespace conclave

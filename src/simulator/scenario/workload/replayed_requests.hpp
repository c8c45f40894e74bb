// Turns the rows of a recording into the requests of a workload.
#pragma once

#include <cstdint>

#include "simulator/scenario/workload/section.hpp"

namespace conclave {

/// Spreads the requests of rows with counts evenly over their interval, and applies `speed`, `duration` and `requests`.
/// The table then has one entry per request. Throws TableError.
void select_requests(ReplaySection& replay, const WorkloadSection& workload, std::uint32_t agents, FileReport& report);

}  // namespace conclave

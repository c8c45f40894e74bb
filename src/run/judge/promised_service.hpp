// A protocol can keep its promises of safety by doing nothing, and those of liveness by reporting failures. So they
// count as untested if none of its work was completed, or none since a fault.
#pragma once

#include <span>

#include "observe/work_account.hpp"
#include "run/results/report.hpp"

namespace conclave {

/// Fails a promised check of such a protocol, unless the run fails anyway. Requires the report's checks.
void require_promised_service(std::span<const WorkAccount* const> accounts, const FaultTimeline& faults,
                              Report& report);

}  // namespace conclave

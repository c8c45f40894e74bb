// Two notes about Python applications are warnings, unless the rest of the run accounts for them.
#pragma once

#include <span>

#include "core/advisory.hpp"

namespace conclave {

class FaultTimeline;
struct CheckResult;
struct FinishedRun;

/// An unfinished program warns if no application has exited and no other check has evidence. A connection error that a
/// server has logged warns unless a fault explains it. `advisories` are those of the warning sources.
/// It also notes the power failures of applications.
void promote_application_notes(const FaultTimeline& faults, const FinishedRun& run, std::span<const CheckResult> checks,
                               Advisories& advisories);

}  // namespace conclave

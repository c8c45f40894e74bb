// Two notes about Python applications are warnings, unless the rest of the run accounts for them.
#pragma once

namespace conclave {

class FaultTimeline;
struct Report;

/// An unfinished program warns if no application has exited and no other check has evidence. A connection error that a
/// server has logged warns unless a fault explains it. Requires the report's checks, notes and injected faults.
/// It also notes the power failures of applications.
void promote_application_notes(const FaultTimeline& faults, Report& report);

}  // namespace conclave

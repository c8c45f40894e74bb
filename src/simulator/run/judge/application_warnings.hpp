// A note about Python applications is a warning, unless the rest of the run accounts for it.
#pragma once

#include "core/advisory.hpp"

namespace conclave {

class FaultTimeline;
struct FinishedRun;

/// A connection error that a server has logged warns unless a fault explains it. `advisories` are those of the warning
/// sources.
void promote_application_notes(const FaultTimeline& faults, const FinishedRun& run, Advisories& advisories);

}  // namespace conclave

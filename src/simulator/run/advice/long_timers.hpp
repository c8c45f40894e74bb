// Finds the derived timers that are long enough to matter.
#pragma once

#include <string>
#include <vector>

#include "core/value.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

/// Returns the long timers in words. Most of them do no harm, so only a run with work left undone is warned of those
/// that outlast it, and only a timer for which work has waited after a fault gets a note. `derived` is
/// PreparedRun::resolved().
std::vector<std::string> advise_on_long_timers(const Value& derived, const RunEvidence& evidence, Advisories& advice);

}  // namespace conclave

// Finds the derived timers that are long enough to matter.
#pragma once

#include <vector>

#include "core/value.hpp"
#include "run/causes/fault_list.hpp"
#include "run/results/work/work_ledger.hpp"

namespace conclave {

/// Sets the report's `long_timers`. Most of them do no harm, so only a run with work left undone is warned of those
/// that outlast it, and only a stall after a fault gets a note. `derived` is Run::resolved().
void advise_on_long_timers(const Value& derived, const WorkLedger& ledger, const std::vector<ListedFault>& faults,
                           Report& report);

}  // namespace conclave

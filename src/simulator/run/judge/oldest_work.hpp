// Decides whether an overloaded system has served its oldest work until the end. Its open units then only wait for
// their turn, and a longer run would show the same with a longer queue.
//
//   1. Service has lasted until the end: the silence since the last completion is at most twice the longest one in the
//      second half of the run. Only silences that began after the last fault count, or one stall would excuse the next.
//   2. No work was passed over: each open unit was offered in the last quarter of the period whose offers have been
//      served, or later. A fault can lose single units, which then wait for their retry. So after a fault, one unit may
//      be passed over for every 20 completions, of each owner and of the system.
//
// Owners can get different shares of a link, so an owner that was served in the last quarter of the run has a period of
// its own. Any other owner has that of the whole system, which exposes a starved client.
#pragma once

#include <optional>

#include "observers/ledgers/work_account.hpp"

namespace conclave {

/// `last_fault` is the time at which the last fault first acted. Takes two passes over the units.
bool serves_oldest_work(const WorkAccount::Source& units, Time end, std::optional<Time> last_fault);

/// Returns true if the last quarter of the run has at least half as many completions as the best one. A capacity does
/// not shrink while the queue grows. Takes two passes over the units.
bool keeps_its_throughput(const WorkAccount::Source& units, Time end);

}  // namespace conclave

// Decides whether an overloaded system has served its oldest work until the end. Its open units then only wait for
// their turn, and a longer run would show the same with a longer queue.
//
//   1. Service has lasted until the end: the silence since the last completion is at most twice the longest one in the
//      second half of the run.
//   2. No work was passed over: the oldest open unit of each owner was offered in the last quarter of the period whose
//      offers have been served, or later.
//
// Owners can get different shares of a link, so an owner that was served in the last quarter of the run has a period of
// its own. Any other owner has that of the whole system, which exposes a starved client.
#pragma once

#include "observers/ledgers/work_account.hpp"

namespace conclave {

/// Takes one pass over the units.
bool serves_oldest_work(const WorkAccount::Source& units, Time end);

}  // namespace conclave

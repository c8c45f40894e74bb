// Speculative copies. When no task waits, a manager assigns a task a second time if it is late, or if another worker
// would end it much sooner. The first result counts. A task that is done is not late, however long its result travels.
#pragma once

#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

/// Starts the copies that are worth it, and sends their orders. No task gets more than one at a time.
void start_speculative_copies(Team& team, const View& view, Epoch epoch, Outbox& out);

/// Returns true if a worker below would end the task clearly sooner than after `left`, by the same rule.
bool would_end_sooner(Team& team, const View& view, const HierarchyDelegate& order, Duration left);

}  // namespace conclave

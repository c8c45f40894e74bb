// Deadlines of delegated tasks. There are two stages, because a late task may only have been underestimated.
//
//   overdue   A subordinate has kept a task for several times the estimate of all its work. The task is queued for
//             another subordinate. The first keeps its copy, and gets no new tasks while such copies fill its workers.
//   offence   It has still not delivered after several times the most work that it can have had. If an estimate has no
//             upper bound, this is decided only after another copy's result has shown the task's size.
//
// If a task of unknown size is overdue, it is probably long. So it gets no more speculative copies, and each overdue
// copy doubles the time allowed for the next.
//
// Neither stage assumes an order in which a subordinate executes its tasks.
//
// Model calls can wait for a provider for any time, and no other result shows for how long. So a task with calls can be
// overdue, but the time in which the team has one counts towards no offence.
//
// A sold task is overdue like any other, but an offence only if even the slowest contractor cannot explain the delay.
//
// DeadlineModel computes the times that are allowed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

// `timeout` is the least time that a subordinate is allowed, and `levels` is the depth of its branch. Each function
// that takes an `agent` ignores one that is no subordinate.

/// Takes the tasks that a subordinate's heartbeat lists, in ascending order. They may excuse its delays.
void note_backlog(Team& team, Time now, AgentId agent, const std::vector<TaskName>& held);

/// Call this at each heartbeat. If the subordinate has not answered for too long (branch_silence.hpp), it returns one
/// of its tasks.
std::optional<TaskName> check_silence(Team& team, Time now, AgentId agent, Duration timeout, std::uint32_t levels);

/// Queues the subordinate's overdue tasks for other subordinates.
void requeue_overdue(Team& team, const View& view, AgentId agent, Duration timeout);

/// Recalls the subordinate's overdue tasks that no estimate can excuse any more, and returns them.
std::vector<TaskName> recall_offences(Team& team, Time now, AgentId agent, Duration timeout, std::uint32_t levels,
                                      Epoch epoch, Outbox& out);

/// Returns the weighted number of the task's overdue copies, or 0 if its size is known or bounded.
std::size_t overdue_copies(const Team& team, const HierarchyDelegate& order);

/// Returns the time after which a task is overdue at another team, whose workers have this speed.
Duration loan_allowance(const Team& team, const HierarchyDelegate& order, std::uint64_t speed, Duration timeout);

/// Returns true if a task with a large input is open in the worker's branch, although one that was given no earlier has
/// ended, and if its input may still travel to a member that seems idle.
bool has_overtaken_transfer(const Team& team, Time now, AgentId worker);

}  // namespace conclave

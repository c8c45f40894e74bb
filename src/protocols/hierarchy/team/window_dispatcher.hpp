// Assigns waiting tasks in the order of the queue, each to the worker that WorkerChoice names. No subordinate has more
// than `window` tasks for each core of its branch, so the tasks that wait here can still go elsewhere.
//
// A task whose branch is full stays in the queue. It is booked provisionally, so that the pass can tell whether a later
// task is better placed on a slower worker that has room.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/team/detail/planning_budget.hpp"
#include "protocols/hierarchy/team/team_tasks.hpp"
#include "protocols/hierarchy/team/worker_choice.hpp"

namespace conclave {

/// Invariant: no provisional booking outlasts the pass that has made it.
class WindowDispatcher {
 public:
  /// Borrows all arguments.
  WindowDispatcher(const TeamRules& rules, WorkerEstimates& estimates, Subordinates& subordinates, TeamTasks& tasks,
                   WorkerChoice& choice)
      : rules_(rules), estimates_(estimates), subordinates_(subordinates), tasks_(tasks), choice_(choice) {}

  /// Makes one pass over the queue, and sends the orders. Returns the tasks that the manager must execute itself, which
  /// have left the team's charge. Requires a subordinate, and a manager that is no batch system.
  std::vector<OrderPtr> dispatch(const View& view, Epoch epoch, Outbox& out);
  /// Returns true once after a pass has met a task for which it has no worker.
  bool take_stranded() { return std::exchange(stranded_, false); }

 private:
  bool plans_further(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best,
                     std::size_t bookings);
  bool give_in_role(const View& view, TaskQueue::Position next, AgentId worker);

  const TeamRules& rules_;
  WorkerEstimates& estimates_;
  Subordinates& subordinates_;
  TeamTasks& tasks_;
  WorkerChoice& choice_;
  PlanningBudget budget_;
  /// True if a pass since the last take_stranded() has left a task in the queue because no worker could take it.
  bool stranded_ = false;
};

}  // namespace conclave

// A manager's model of the workers below it: which tasks each can execute, how fast it is, when it will be free, and
// which roles it will hold. All choices of a worker and all deadlines rest on these estimates.
//
// The model knows workers and their branches, but not which task belongs to which subordinate.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/speed_estimates.hpp"
#include "protocols/hierarchy/team/detail/task_assignment.hpp"
#include "protocols/hierarchy/team/detail/worker_loads.hpp"
#include "protocols/hierarchy/team/order_traits.hpp"
#include "protocols/hierarchy/team/team_rules.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

class ExpectedRoles;

/// Returns for each node the subordinate of the first node that is at or above it, and kNobody for the first node.
std::vector<AgentId> subordinate_by_node(const std::vector<OrgNode>& nodes);

/// Invariant: only the workers of the present organisation have bookings, corrected speeds or expected roles.
class WorkerEstimates {
 public:
  /// Borrows the rules.
  explicit WorkerEstimates(const TeamRules& rules);
  ~WorkerEstimates();

  const Workforce& workforce() const { return workforce_; }
  const WorkerLoads& loads() const { return loads_; }
  /// Returns null unless a worker may switch roles.
  const ExpectedRoles* expected_roles() const { return expected_roles_.get(); }
  /// Returns the subordinate in whose branch the worker is. Requires a worker of the workforce.
  AgentId branch_of(AgentId worker) const { return agent(workforce_.kind(worker).branch); }

  /// Returns the highest speed that the worker can be assumed to have until its next result, or 0 for another agent.
  std::uint64_t top_speed(AgentId worker) const {
    return workforce_.has(worker) ? std::max(workforce_.kind(worker).speed, speeds_.declared_speed(worker)) : 0;
  }

  /// Describes the task for a search of the workforce. The result borrows from the order.
  Workforce::Work work_of(const HierarchyDelegate& order) const {
    return {.flops = order.task.flops,
            .kind = order.task.kind,
            .by_role = needs_role(order),
            .details = order.task.details ? &*order.task.details : nullptr,
            .avoided = order.avoids_electors ? rules_.electors : AgentRange()};
  }
  /// Returns true if a worker has the role, the cores, the memory and the entry in the table of times for the task.
  bool has_worker_for(const HierarchyDelegate& order) const { return workforce_.anybody_can(work_of(order)); }
  /// Returns true if the order names a worker that can execute it. With `rebalance`, a plan is ignored while that
  /// worker's speed is corrected, but a further attempt still goes to the author of the previous one.
  bool follows_plan(const HierarchyDelegate& order) const;
  /// Returns true if the task leaves its static schedule by going to this worker, because the planned worker's speed is
  /// corrected.
  bool leaves_schedule(const HierarchyDelegate& order, AgentId worker) const;
  /// Returns true if the task must not move for the sake of an idle worker, as long as the organisation stays the same.
  bool is_pinned(const HierarchyDelegate& order) const;
  /// Returns the time of work that is `expected` at the worker's own speed, if the worker sells it to the slowest
  /// contractor. It is never less than `expected`.
  Duration at_slowest_contractor(AgentId worker, Duration expected) const;

  /// Begins anew with the workers below the first node. They are idle, and have their declared speeds.
  void reset(Time now, const std::vector<OrgNode>& nodes);
  /// Books a new assignment on the chosen worker. Requires a worker of the workforce, or kNobody.
  void book(const HierarchyDelegate& order, const Workforce::Choice& choice);
  /// Books an assignment from before reset() again.
  void rebook(Time now, const TaskAssignment& assignment);
  /// Removes the booking of an assignment that has ended.
  void release(Time now, const TaskAssignment& assignment);
  /// Books a task that still waits, so that the rest of a pass of dispatching plans around it. The pass must end with
  /// cancel_provisional().
  void book_provisionally(const Workforce::Choice& choice);
  void cancel_provisional(Time now, const std::vector<Workforce::Choice>& bookings);
  /// Returns the workers that would end the job's tasks first if all were ready now. It leaves no booking behind.
  std::set<AgentId> soonest_workers(Time now, const HierarchyJob& job);
  /// Returns true if the chosen worker should be free by now but is not. Its estimate has then changed, and the caller
  /// must choose again.
  bool postpone_if_late(Time now, const Workforce::Choice& choice) {
    return loads_.postpone_if_late(workforce_, now, choice);
  }

  /// Corrects a worker's speed from the time `taken` on a task. `is_measured` is false if it has not finished the task.
  void learn(Time now, AgentId worker, const HierarchyDelegate& order, Duration taken, bool is_measured);
  /// Restores the declared speeds of the idle workers whose corrections have expired.
  void expire_corrections(Time now) { speeds_.expire(workforce_, loads_, now); }

  /// Lets searches for work with this `room` skip the subordinate's branch. Subordinates removes the mark at every
  /// change that can give the branch room again.
  void mark_full(AgentId subordinate, std::uint32_t room) { workforce_.mark_full(index(subordinate), room); }
  void unmark(AgentId subordinate) { workforce_.unmark(index(subordinate)); }

 private:
  const TeamRules& rules_;
  Workforce workforce_;
  WorkerLoads loads_;
  SpeedEstimates speeds_;
  /// The roles that the workers will hold after their assigned tasks. It is null unless a worker may switch roles.
  std::unique_ptr<ExpectedRoles> expected_roles_;
};

}  // namespace conclave

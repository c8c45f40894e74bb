// A manager's knowledge of one direct subordinate. Its *branch* is that subordinate with all members below it.
//
// The fields have three lifetimes, and each lifetime is one member. Only Subordinates changes them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/branch_silence.hpp"
#include "protocols/hierarchy/team/detail/branch_assignments.hpp"
#include "protocols/hierarchy/team/detail/deadline_model.hpp"
#include "protocols/hierarchy/team/detail/reservation.hpp"
#include "protocols/hierarchy/team/detail/running_tasks.hpp"
#include "protocols/hierarchy/team/order_traits.hpp"

namespace conclave {

/// Returns the count for a kind of task. Such lists end at their last kind, because a team may have thousands of them.
template <class Count>
Count count_of_kind(const std::vector<Count>& counts, std::uint32_t kind) {
  return kind < counts.size() ? counts[kind] : 0;
}

struct Subordinate {
  /// These fields last as long as the agent stays a subordinate of this manager.
  struct Record {
    /// The tasks that have been overdue here. The subordinate does not get them again unless no other can take them.
    std::set<TaskName> missed;
    /// The evidence that the subordinate does not answer. It is null until the manager checks deadlines.
    std::unique_ptr<BranchSilence> silence;
    /// The assignments that the manager has ended as overdue, and whose tasks the subordinate still has.
    TaskAssignments overdue;
    /// The open assignments.
    BranchAssignments given;
  };

  /// These fields last as long as no reorganisation changes the branch.
  struct History {
    RunningTasks running;
    /// The tasks that the subordinate has been told to drop, and that its heartbeats may still list.
    std::set<TaskName> recalled;
    /// The tasks that the subordinate has listed although they are not in this manager's charge. Another manager has
    /// ordered them.
    std::vector<TaskName> inherited;
    /// The last time at which the subordinate had a task that is not given, overdue or recalled. Such work excuses its
    /// delays until then.
    Time other_work_seen{};
    /// The number of members of the branch that had taken their places when the subordinate last answered its charter.
    std::uint32_t members_joined = 0;
    /// True from the subordinate's answer to its charter until it is excluded. Only then does it get tasks.
    bool joined = false;
  };

  /// These fields begin anew at each reorganisation. Every heartbeat reads the first ones, so those are adjacent.
  struct Branch {
    /// True while the pool of `elastic` has this worker off or starting.
    bool is_off = false;
    /// True if a worker of the branch has several roles, so that the counts in `cores_by_kind` overlap.
    bool several_roles = false;
    /// The planned number of members, with the subordinate itself. It is 1 if the subordinate manages nobody.
    std::uint32_t members = 0;
    /// The planned number of cores of all workers of the branch.
    std::uint32_t cores = 0;
    /// The number of the manager's heartbeats in a row at which the branch has had an idle worker.
    std::uint32_t idle_beats = 0;
    /// The number of the manager's heartbeats since the subordinate has reported its load.
    std::uint32_t load_age = 0;
    /// The speed of the fastest worker, divided by that of the slowest.
    double speed_ratio = 1;
    /// The tasks that the branch has although this manager has assigned them to another subordinate.
    std::vector<TaskName> borrowed;
    /// The number of cores by which the reported load exceeds the open assignments (load.hpp). It can be negative.
    std::int64_t hidden_cores = 0;
    /// The part of `hidden_cores` that each kind of task needs.
    std::vector<std::int64_t> hidden_by_kind;
    /// The number of cores whose workers have the role for each kind of task.
    std::vector<std::uint32_t> cores_by_kind;

    /// The memory of all workers in bytes, or UINT64_MAX if one of them has no limit.
    std::uint64_t memory = 0;
    /// The bandwidth of the subordinate's link in bits per second, or 0 if that is unknown.
    std::uint64_t link = 0;
    /// The tasks that the subordinate has returned on request since it last had no assignment.
    std::set<TaskName> returned;
    /// For each inherited task that is obsolete, the number of heartbeats in a row that have listed it.
    std::map<TaskName, std::uint32_t> obsolete;
    /// The latest `since` among the assignments for which the subordinate has sent a result.
    Time newest_settled{};
  };

  Record record;
  History history;
  AgentId agent = kNobody;
  Branch branch;

  /// Returns true if the subordinate has subordinates of its own.
  bool is_team() const { return branch.members > 1; }
  DeadlineModel::Branch deadline_branch() const { return {.is_team = is_team(), .speed_ratio = branch.speed_ratio}; }

  /// Returns false before the subordinate has joined, while it is off, and while overdue tasks fill its cores.
  bool accepts_tasks() const {
    return history.joined && !branch.is_off && record.overdue.size() < std::max(1U, branch.cores);
  }
  bool accepts(TaskName name) const { return accepts_tasks() && !record.missed.contains(name); }

  /// Returns the open assignment of this task, or null.
  const TaskAssignment* assignment(TaskName name) const {
    const auto found = record.given.tasks().find(name);
    return found == record.given.end() ? nullptr : &found->second;
  }
  /// Returns true if the subordinate has an assigned, overdue or inherited task.
  bool has_tasks() const { return record.given.size() > 0 || !record.overdue.empty() || !history.inherited.empty(); }
  /// Returns true if the subordinate has returned this task before, and was given it again. A further return may then
  /// be a copy of the first, while the subordinate still has the task.
  bool has_returned(TaskName name) const { return branch.returned.contains(name) && record.given.contains(name); }
  bool hides_load() const { return branch.hidden_cores != 0 || !branch.hidden_by_kind.empty(); }

  // A negative number of free cores means that tasks for so many cores wait in the branch.

  std::int64_t free_cores() const {
    return std::int64_t{branch.cores} - static_cast<std::int64_t>(record.given.cores()) - branch.hidden_cores;
  }
  std::int64_t free_cores_of_kind(std::uint32_t kind) const {
    return std::int64_t{count_of_kind(branch.cores_by_kind, kind)} -
           static_cast<std::int64_t>(record.given.cores_of_kind(kind)) - count_of_kind(branch.hidden_by_kind, kind);
  }
  /// Returns the free cores of the workers that have the role for this task.
  std::int64_t free_cores_for(const HierarchyDelegate& order) const {
    if (!needs_role(order)) return free_cores();
    const std::int64_t of_kind = free_cores_of_kind(order.task.kind);
    return branch.several_roles ? std::min(free_cores(), of_kind) : of_kind;
  }
  WorkerResources free_resources() const {
    return {free_cores(), branch.memory - std::min(branch.memory, record.given.memory())};
  }
  bool has_idle_worker() const {
    for (std::uint32_t kind = 0; !branch.several_roles && kind < branch.cores_by_kind.size(); kind++)
      if (free_cores_of_kind(kind) > 0) return true;
    return free_cores() > 0;
  }
  /// Returns true if the branch has more tasks than cores for them, so that some must be waiting there.
  bool has_excess() const {
    for (std::uint32_t kind = 0; kind < branch.cores_by_kind.size(); kind++)
      if (branch.cores_by_kind[kind] > 0 && free_cores_of_kind(kind) < 0) return true;
    return free_cores() < 0;
  }

  /// Returns the first time at which these needs fit on this worker, by the estimates of its assignments. There is none
  /// if the worker accepts no tasks or is too small.
  std::optional<Reservation> reservation_for(const WorkerResources& needs, Time now) const;
  /// Returns the estimated work that each qualified core of the branch has had since this assignment began. It is at
  /// least the task's own time.
  Duration work_around(const TaskAssignment& given) const;
};

}  // namespace conclave

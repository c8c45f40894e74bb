// The tasks that a manager has assigned to one subordinate, with the cores and memory that they need and the work that
// the branch has had. The needs decide whether the branch has room, and the work decides when a task is overdue.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/time.hpp"
#include "protocols/hierarchy/team/detail/task_assignment.hpp"

namespace conclave {

/// Callers may change an assignment in place, except for its `takes` and its task's needs, kind and priority.
class BranchAssignments {
 public:
  using iterator = TaskAssignments::iterator;
  using const_iterator = TaskAssignments::const_iterator;

  // Transitions.

  /// Sets the assignment's `ended_work_at_start`. Requires that the branch does not have the task.
  void assign(TaskAssignment assignment);
  /// Ends an assignment, and returns the next one.
  iterator remove(iterator assignment);
  /// Keeps the assignments in a new organisation, in which their plans are outdated.
  void carry_over();
  /// The branch has changed, so the time for its assignments and for its `overdue` tasks begins anew. `ended_bytes` is
  /// that of the DeadlineModel.
  void restart_deadlines(Time now, std::uint64_t ended_bytes, TaskAssignments& overdue);

  // Counts.

  std::uint64_t cores() const { return cores_; }
  std::uint64_t memory() const { return memory_; }
  std::uint64_t cores_of_kind(std::uint32_t kind) const { return kind < by_kind_.size() ? by_kind_[kind] : 0; }
  /// No kind from this number on has any cores.
  std::size_t kinds() const { return by_kind_.size(); }
  /// The cores of the tasks that have at least this priority and this kind. kNoSkill stands for all kinds.
  std::uint64_t cores_from(std::uint32_t priority, std::uint32_t kind) const;
  /// The estimated work of all assignments that have been open at some time since this one began.
  Duration work_since(const TaskAssignment& assignment) const {
    return assigned_work_ - assignment.ended_work_at_start;
  }

  // The assignments, by their tasks' names.

  const TaskAssignments& tasks() const { return tasks_; }
  std::size_t size() const { return tasks_.size(); }
  bool contains(TaskName name) const { return tasks_.contains(name); }
  TaskAssignment& at(TaskName name) { return tasks_.at(name); }
  iterator find(TaskName name) { return tasks_.find(name); }
  iterator lower_bound(TaskName name) { return tasks_.lower_bound(name); }
  iterator begin() { return tasks_.begin(); }
  iterator end() { return tasks_.end(); }
  const_iterator begin() const { return tasks_.begin(); }
  const_iterator end() const { return tasks_.end(); }

 private:
  enum class Change { add, subtract };
  void count(const JobTask& task, Change change);

  TaskAssignments tasks_;
  std::uint64_t cores_ = 0;
  std::uint64_t memory_ = 0;
  /// The cores of each kind of task that can have a role.
  std::vector<std::uint64_t> by_kind_;
  /// The cores of each pair of a priority above 0 and a kind.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint64_t> by_priority_;
  /// The estimated work of all assignments since the branch last changed, and the part of it that has ended.
  Duration assigned_work_{};
  Duration ended_work_{};
};

}  // namespace conclave

// Decides how long a manager waits for a subordinate, and so who is accused. It owns everything that the manager has
// learned about the true size of tasks: by how much they exceed their estimates, how long the longest one takes, which
// overdue tasks are still of unknown size, how many bytes share the links, and when model calls were last open.
//
// It only computes times. The functions of deadline_checks.hpp compare them with the assignments and act.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "core/time.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/task_assignment.hpp"

namespace conclave {

/// Invariant: longest_task() never decreases, and covers the expected time of every assignment.
class DeadlineModel {
 public:
  /// The properties of a subordinate's branch on which its deadlines depend.
  struct Branch {
    /// True if the subordinate has subordinates of its own.
    bool is_team = false;
    /// The speed of its fastest worker, divided by that of its slowest.
    double speed_ratio = 1;
  };
  /// How long a subordinate may send no answer (branch_silence.hpp).
  struct SilenceLimits {
    Duration losing_tasks{};
    Duration keeping_tasks{};
  };

  /// `own_link` is the bandwidth of the manager.
  explicit DeadlineModel(Bandwidth own_link) : own_link_(own_link), slowest_link_(own_link) {}

  /// True if the task is at most twice as large as its estimate.
  static bool has_bounded_work(const JobTask& task);

  // These functions record the manager's observations.

  /// The manager holds the first of these nodes, and the others are below it.
  void note_organisation(const std::vector<OrgNode>& nodes);
  /// Call once for each new assignment, and note_ended() once when it ends for any reason.
  void note_assigned(const TaskAssignment& assignment);
  void note_ended(const TaskAssignment& assignment);
  void note_overdue(const TaskAssignment& assignment);
  /// A sound subordinate may need this long for an assigned task, whatever its expected time is.
  void note_possible_time(Duration time) { longest_task_ = std::max(longest_task_, time); }
  /// Some worker has completed the task in the time `elapsed`, possibly by another manager's order.
  void note_result(TaskName name, Duration elapsed);
  /// The subordinate of this assignment has completed it in the time `elapsed`.
  void note_completed(const TaskAssignment& assignment, Duration elapsed);
  /// The result of some copy has shown the actual work of this assignment.
  void note_actual_work(const TaskAssignment& assignment);
  /// A subordinate still has a task with model calls.
  void note_open_calls(Time now) { calls_open_at_ = now; }
  void forget_job(std::uint64_t job);

  // These functions return what the model has learned.

  /// The longest time that a task was expected to take, may take, or has taken.
  Duration longest_task() const { return longest_task_; }
  /// The value for TaskAssignment::ended_bytes_at_start.
  std::uint64_t ended_bytes() const { return ended_bytes_; }
  /// True if the task has been overdue, has no result yet, and may have any size.
  bool is_overdue_with_unknown_size(const HierarchyDelegate& order) const;
  bool has_seen_calls() const { return calls_open_at_.has_value(); }
  /// Model calls can explain any delay until this time.
  Time calls_excuse_until() const { return calls_open_at_.value_or(Time()); }

  // Deadlines. `work` is the estimated work that each qualified worker of the branch has had since the assignment.
  // `least` is the minimum time for work, to which the time for data is added. `levels` is the depth of the branch.

  /// The time after which an assignment is overdue. It doubles with each of the task's `overdue_copies`.
  Duration overdue_after(const TaskAssignment& assignment, Branch branch, Duration work, std::size_t overdue_copies,
                         Duration least) const;
  /// The time after which the delay of an overdue assignment is an offence.
  Duration offence_after(const TaskAssignment& assignment, Branch branch, Duration work, std::uint32_t levels,
                         Duration least) const;
  /// These limits do not include data_allowance().
  SilenceLimits silence_limits(Branch branch, std::uint32_t levels, Duration least) const;
  /// The time after which a task is overdue at another team, whose workers have this speed. Its data share the links
  /// with `window` tasks for each of `workers`.
  Duration loan_allowance(const HierarchyDelegate& order, std::uint64_t speed, std::uint32_t window,
                          std::size_t workers, Duration least) const;
  /// The time to allow for the data of an assignment. It covers the data of all concurrent tasks, which share the
  /// links.
  Duration data_allowance(const TaskAssignment& assignment, Branch branch) const;
  /// The time to allow for these bytes to reach a worker on any level.
  Duration transfer_allowance(std::uint64_t bytes) const;

 private:
  void note_call_time(const JobTask& task, Duration elapsed);
  double mean_overrun() const { return actual_flops_ > estimated_flops_ ? actual_flops_ / estimated_flops_ : 1; }

  Bandwidth own_link_;
  /// The slowest link of the manager and the members below it.
  Bandwidth slowest_link_;
  Duration longest_task_{};
  /// The largest ratio of a completed task's actual work to its estimate, and at least 1.
  double largest_overrun_ = 1;
  /// The total work of the completed tasks. A task with calls counts its estimate, scaled by the time of its calls.
  double actual_flops_ = 0;
  /// The total of the estimates of the completed tasks.
  double estimated_flops_ = 0;
  /// The tasks that have been overdue, and that nobody has completed.
  std::set<TaskName> overdue_without_result_;
  /// The last time at which a subordinate had a task with model calls.
  std::optional<Time> calls_open_at_;
  /// The input and result bytes of all tasks that this manager has ever assigned.
  std::uint64_t assigned_bytes_ = 0;
  /// The part of `assigned_bytes_` that belongs to ended assignments.
  std::uint64_t ended_bytes_ = 0;
};

}  // namespace conclave

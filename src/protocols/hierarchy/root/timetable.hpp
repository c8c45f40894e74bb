// The root's schedule of all open jobs: the order across jobs, and the static schedules within them.
//
// Across jobs, each task has a *turn*, and lower turns go first among the tasks of one priority. In order of arrival,
// a job's tasks of one priority share a turn, which is 0 if no other job has that priority. With fair shares, a turn is
// the task's start tag in fair queueing: the tag that was served last, plus the work of the owner's earlier tasks.
//
// Within a job, a static schedule gives a task its worker. If it has start times, the task also *follows* the one that
// starts before it on that worker, and is held back until that one has gone to the team.
//
// All jobs share one schedule, because jobs that are planned alone overload the same worker. An order carries its turn
// and the task that it follows, so managers need no copy of the plan. Workers do not wait for planned start times,
// because estimates are inexact and clocks differ. Once a worker holds a task, a task of an older job cannot overtake
// it.
//
// Fair shares divide the estimated work of the written tasks by the owners' `weight`. Only owners with open jobs count,
// so an idle owner saves no share for later.
//
// A static schedule covers only the written tasks, and a worker fills its gaps with tasks of other jobs. It is planned
// with `latency` and `bandwidth` even on an uneven network, and only it knows which workers share a host. The plan of
// `adaptive` is optional: late tasks may leave it, and it is abandoned when another job begins.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocols/hierarchy/root/ledger.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {

/// Returns for each task the task of the same priority that starts before it on its worker, or kNoTask. The list is
/// empty without start times.
std::vector<std::uint32_t> worker_order(const JobSchedule& schedule, const std::vector<JobTask>& tasks);

/// Raises the priority of each task above that of the task that follows it, so that managers keep the workers' order.
void raise_to_order(JobSchedule& schedule, const std::vector<JobTask>& tasks);

class Timetable {
 public:
  /// Without an `order`, jobs go by arrival unless their scheduler gives priorities.
  explicit Timetable(std::optional<JobOrder> order) : order_(order) {}
  JobOrder order(bool has_priorities) const {
    return order_.value_or(has_priorities ? JobOrder::rank : JobOrder::arrival);
  }

  /// Gives the tasks of a job their turns, and drops the optional schedules of the other jobs.
  /// `arrival` numbers the offers, and `first_arrival` is the lowest number of a job that had not begun.
  void add(const TaskLedger& ledger, bool has_priorities, std::uint64_t arrival, std::uint64_t first_arrival);
  /// Adopts a static schedule. `follows` is its worker_order().
  void fix(std::uint64_t job, JobSchedule schedule, std::vector<std::uint32_t> follows);
  /// The tasks of all jobs are assigned online from now on. take_ready() returns those that were held back.
  void drop_schedules();
  void forget(std::uint64_t job);
  void clear() {
    jobs_.clear();
    scheduled_.clear();
    classes_.clear();
  }

  // These require that the job has been added.
  std::uint64_t turn(TaskName name) const;
  /// Makes the priorities of the job's scheduler binding among its own tasks too.
  void bind_task_order(std::uint64_t job) { jobs_.at(job).stated_order = StatedOrder::of_tasks; }
  StatedOrder stated_order(std::uint64_t job) const { return jobs_.at(job).stated_order; }
  /// Returns kNobody if the task is assigned online.
  AgentId worker(TaskName name) const;
  bool has_workers(std::uint64_t job) const { return !jobs_.at(job).workers.empty(); }
  /// True if the job's static schedule ends when another job begins.
  bool is_optional(std::uint64_t job) const { return jobs_.at(job).optional; }
  std::uint32_t follows(TaskName name) const;
  void note_settled(TaskName name);
  /// The ready tasks of the ledger that may go to the team now. The others are held back for a later call.
  std::vector<std::uint32_t> take_ready(TaskLedger& ledger);
  /// The jobs that have tasks held back.
  std::vector<std::uint64_t> holding_back() const;

 private:
  struct Job {
    /// The turn of each task, or a single turn for all tasks.
    std::vector<std::uint64_t> turns;
    std::vector<AgentId> workers{};
    /// True if the static schedule was chosen for the job alone, and so ends when another job begins.
    bool optional = false;
    std::vector<std::uint32_t> follows{};
    /// For each task, the task that follows it on its worker, or kNoTask.
    std::vector<std::uint32_t> followers{};
    /// For each task, whether it has gone to the team or is settled.
    std::vector<bool> passed{};
    /// The ready tasks that follow a task which has not passed.
    std::set<std::uint32_t> held{};
    /// The ready tasks that are not held any more, until take_ready() returns them.
    std::vector<std::uint32_t> freed{};
    StatedOrder stated_order{};
  };

  /// The open jobs that have tasks of one priority.
  struct PriorityClass {
    /// The number of the offer whose tasks have the turn 0 in this class.
    std::uint64_t first_arrival = 0;
    std::set<std::uint64_t> jobs{};
  };

  std::vector<std::uint64_t> arrival_turns(const TaskLedger& ledger, std::uint64_t arrival,
                                           std::uint64_t first_arrival);
  std::vector<std::uint64_t> fair_turns(const TaskLedger& ledger);
  static void pass(Job& job, std::uint32_t task);
  static void drop_schedule(Job& job);

  const std::optional<JobOrder> order_;
  std::map<std::uint64_t, Job> jobs_;
  /// At least the jobs that have a static schedule, or tasks that one has held back.
  std::set<std::uint64_t> scheduled_;
  std::map<std::uint32_t, PriorityClass> classes_;
  std::uint64_t served_ = 0;                      ///< the highest turn of a settled task
  std::map<AgentId, std::uint64_t> owner_turns_;  ///< the turn after the last task of each owner
};

}  // namespace conclave

// Task schedulers: the component that decides in which order the tasks of a hierarchy run, and on which workers.
//
// A scheduler has two hooks, and overrides one or both:
//
//   plan()     at the root, once before a job starts: priorities, and optionally workers and start times
//   choose()   at each manager, for each ready task that has no planned worker: an online decision
//
// Failure handling, retransmission and speculative re-execution stay with the hierarchy. Every member has its own
// instance. The inputs are plain data and contain only estimates, never the actual work of a task.
//
// A scheduler that starts the shortest ready task first returns a JobSchedule from plan() whose `priorities` have
// `INT64_MAX - task.flops` for each task of the problem.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"
#include "core/units.hpp"

namespace conclave {

struct SchedulingTask {
  std::uint64_t flops = 0;  ///< estimated work
  /// The share by which the actual work may differ from `flops`, in thousandths.
  std::uint32_t uncertainty = 0;
  std::uint32_t kind = 0;            ///< index of the required role; UINT32_MAX if any worker may do the task
  std::uint64_t bytes = 0;           ///< size of its result
  std::vector<std::uint32_t> after;  ///< predecessors, all with a lower index
  /// The bytes that the task needs from each predecessor.
  std::vector<std::uint64_t> takes;
  std::string name;
  /// The task's priority in the scenario. It takes precedence over the scheduler's priorities.
  std::uint32_t priority = 0;
  /// The number of cores that share the task's work.
  std::uint32_t cores = 1;
  /// The memory that the task needs, in bytes.
  std::uint64_t memory = 0;
  /// The task's time on each worker from the job's table, or nothing if that worker has no column. The list is empty
  /// without a table.
  std::vector<std::optional<Duration>> times{};
  bool varies = false;  ///< True if `uncertainty` does not bound the task's actual work.
  /// The expected time on any worker, if the task is a sequence of model calls.
  std::optional<Duration> call_time{};
};

struct SchedulingWorker {
  AgentId agent = kNobody;
  std::uint64_t speed = 1;  ///< operations per second of one core
  /// The number of cores that the worker uses for tasks.
  std::uint32_t cores = 1;
  std::uint32_t machine = 0;  ///< workers with the same number share a host; 0: not shared
  std::uint32_t skills = 0;   ///< bit k is set if it holds the role for tasks of kind k
  /// The worker's pace for each kind of task, in thousandths of `speed`. Empty if it is always 1000.
  std::vector<std::uint32_t> paces;
  /// The worker's memory for tasks, in bytes. It is unlimited if empty.
  std::optional<std::uint64_t> memory{};
  /// The estimated time for which open jobs of at least this job's priority occupy the worker.
  Duration backlog{};
};

/// A job, and the organisation that will execute it.
struct SchedulingProblem {
  std::uint64_t job = 0;
  std::vector<SchedulingTask> tasks;
  /// The members that execute tasks. There is at least one in a call of plan().
  std::vector<SchedulingWorker> workers;
  /// The number of workers and managers.
  std::uint32_t members = 0;
  /// The one-way latency between two members.
  Duration latency{};
  Duration message_cost{};
  Bandwidth bandwidth{1'000'000'000};
  bool direct_data = false;     ///< large results go from worker to worker instead of through the root
  std::uint64_t open_jobs = 0;  ///< other jobs that have begun and not ended
  Time now{};                   ///< the true time at which the job begins
  /// The true time by which the job should end, if its owner has a `deadline`.
  std::optional<Time> deadline{};

  /// True if the worker has the role, the cores, the memory and the entry in the table of times that the task needs.
  bool qualified(std::size_t task, std::size_t worker) const;
  /// The estimated computation time. Both arguments are indices.
  Duration duration(std::size_t task, std::size_t worker) const;
  /// The estimated time from the end of a task until its successor can start on another host with `bytes` of its
  /// result.
  Duration communication(std::uint64_t bytes) const;
};

/// The order of jobs whose tasks have the same priority in the scenario. `rank` leaves it to JobSchedule::priorities.
enum class JobOrder { arrival, fair_share, rank };
template <>
struct Choices<JobOrder> {
  static constexpr std::pair<JobOrder, std::string_view> kNames[] = {
      {JobOrder::arrival, "arrival"}, {JobOrder::fair_share, "fair_share"}, {JobOrder::rank, "rank"}};
};

struct JobSchedule {
  /// The priority of each task. Ready tasks with a higher priority go first, also across jobs unless the scenario sets
  /// a `job_order`. If the list is empty, older jobs go first, and the priorities are the upward ranks in nanoseconds.
  std::vector<std::uint64_t> priorities{};
  /// The worker of each task, or kNobody to decide online. If the list is empty, all are decided online. A task is also
  /// decided online if its worker fails, lacks the role, or turns out much slower or faster than declared.
  std::vector<AgentId> workers{};
  /// Use `workers` only if the root predicts an earlier end with them than without, and until another job begins.
  bool only_if_faster = false;
  /// The planned start of each task, which is not before those of its predecessors. Each worker starts the job's tasks
  /// in this order, as early as it can. Requires `workers`. If the list is empty, a worker starts them as they become
  /// ready.
  std::vector<Duration> starts{};
  /// The priorities bind only across jobs. Within the job, a worker may then prefer the tasks of its present role.
  bool orders_only_jobs = false;
};

/// A task whose predecessors are complete.
struct ReadyTask {
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  std::uint64_t flops = 0;
  std::uint32_t kind = 0;
  std::uint64_t priority = 0;
  Time now;
};

/// A worker below the deciding manager that may do the task, and whose branch has room for it.
struct WorkerCandidate {
  AgentId agent = kNobody;
  /// The number of tasks that this manager has assigned to the worker, and that have not ended.
  std::uint32_t tasks = 0;
  /// The estimated time at which a core is free and the input has arrived.
  Time start;
  /// The estimated time at which the task would end on this worker.
  Time finish;
};

class Scheduler {
 public:
  virtual ~Scheduler() = default;

  /// A list of the wrong length, an agent that is no worker, or an impossible start ends the run with a UserError.
  virtual JobSchedule plan(const SchedulingProblem&) { return {}; }

  /// False if plan() needs only the workers that would end the job's tasks first. While other jobs are open, a large
  /// organisation then lists only those, so that a job's cost does not grow with the group.
  virtual bool needs_all_workers() const { return true; }

  /// True if managers should call choose(). Otherwise they pick the earliest finish time from an index, without listing
  /// the candidates. Must not change during a run.
  virtual bool chooses() const { return false; }
  /// Returns an index into `candidates`, which is not empty and is sorted by agent. An invalid index ends the run with
  /// a UserError. In a tree, each manager on the way down chooses again within its own branch.
  virtual std::size_t choose(const ReadyTask&, const std::vector<WorkerCandidate>& /*candidates*/) { return 0; }
};

struct SchedulerKind {
  static constexpr std::string_view kName = "scheduler";
  using Product = Scheduler;
  using Context = Deployment;
};
using SchedulerCatalog = Catalog<SchedulerKind>;
extern template class Catalog<SchedulerKind>;

/// A scheduler as a scenario writes it: `heft`, or `heft: { insertion: false }`.
struct SchedulerChoice {
  SchedulerCatalog::Chosen chosen;
};

template <>
struct ParamType<SchedulerChoice> {
  static std::string name();
  static std::string schema();
  static std::optional<SchedulerChoice> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const SchedulerChoice& choice);
};

}  // namespace conclave

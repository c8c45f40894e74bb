// The time for which a job waits behind the tasks of other jobs.

#include <algorithm>

#include "protocols/hierarchy/forecast/forecast_parts.hpp"
#include "protocols/hierarchy/forecast/forecaster.hpp"
#include "protocols/hierarchy/root/expected_tasks.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

namespace {

/// Calls `visit(task, flops)` for each open task that `counts`, with the longest chain of such tasks that it waits for.
template <class Counts, class Visit>
void each_open_task(const TaskLedger& ledger, const Counts& counts, const Visit& visit) {
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  std::vector<double> chain(tasks.size());  // for each task, the flops of the longest open chain that ends with it
  for (std::uint32_t task = 0; task < tasks.size(); task++) {
    if (!ledger.exists(task) || ledger.settled(task) || !counts(ledger, task)) continue;
    for (const std::uint32_t before : tasks[task].after) chain[task] = std::max(chain[task], chain[before]);
    visit(task, chain[task]);
    chain[task] += static_cast<double>(tasks[task].flops);
  }
}

/// Estimates for how long tasks keep each worker busy.
class BacklogEstimate {
 public:
  BacklogEstimate(const std::vector<OrgNode>& nodes, const QueuedWork& queued)
      : nodes_(nodes), unassigned_(queued.existing.flops), chain_flops_(queued.chain_flops) {
    for (const OrgNode& node : nodes) {
      if (node.skills == 0) continue;
      workforce_.add(node.holder, {0, node.skills, node.speed, node.paces}, Time(), node.cores, node.memory);
      fastest_ = std::max(fastest_, static_cast<double>(node.speed));
    }
  }

  /// `time` is summed over the task's cores.
  void add_time(const JobTask& task, AgentId worker, Duration time) {
    core_seconds_[worker] += seconds(time);

    const TaskDetails& needs = details_of(task);
    if (needs.memory == 0) return;
    const std::uint64_t at_once = std::max<std::uint64_t>(1, workforce_.memory(worker) / needs.memory);
    memory_seconds_[worker] += seconds(time) / needs.cores / static_cast<double>(at_once);
  }
  /// `worker` is kNobody if the task will be assigned online. `chain_flops` is the longest chain that it waits for.
  void add_task(const JobTask& task, AgentId worker, double chain_flops) {
    if (workforce_.has(worker)) {
      const Workforce::Work work{task.flops, task.kind, true, &details_of(task)};
      return add_time(task, worker, workforce_.time_on(worker, work) * details_of(task).cores);
    }
    unassigned_[task.kind] += static_cast<double>(task.flops);
    chain_flops_ = std::max(chain_flops_, chain_flops);
  }

  /// The holders of a role share its unassigned work. While that waits for predecessors, they are free for other jobs.
  std::map<AgentId, Duration> by_worker() const {
    std::map<AgentId, double> shared;
    for (const auto& [kind, flops] : unassigned_) {
      double speed = 0;
      std::vector<AgentId> holders;
      for (const OrgNode& node : nodes_) {
        if (kind < 32 ? !(node.skills >> kind & 1) : node.skills == 0) continue;
        speed += static_cast<double>(workforce_.kind(node.holder).speed_at(kind)) * node.cores;
        holders.push_back(node.holder);
      }
      for (const AgentId holder : holders) shared[holder] += flops / std::max(speed, 1.0);
    }

    std::map<AgentId, Duration> all;
    for (const OrgNode& node : nodes_) {
      const auto own = core_seconds_.find(node.holder);
      const auto memory = memory_seconds_.find(node.holder);
      const double assigned = std::max(own == core_seconds_.end() ? 0 : own->second / node.cores,
                                       memory == memory_seconds_.end() ? 0 : memory->second);
      const double time = assigned + std::max(0.0, shared[node.holder] - chain_flops_ / fastest_);
      all[node.holder] = Duration(static_cast<std::int64_t>(std::min(time * 1e9, 1e18)));
    }
    return all;
  }

 private:
  const std::vector<OrgNode>& nodes_;
  Workforce workforce_;
  double fastest_ = 1;
  std::map<AgentId, double> core_seconds_;
  /// The time for which each worker's tasks would fill its memory.
  std::map<AgentId, double> memory_seconds_;
  std::map<std::uint32_t, double> unassigned_;  ///< The flops of each kind of task.
  double chain_flops_;
};

}  // namespace

std::uint32_t Forecaster::lowest_priority(const HierarchyJob& job) {
  std::uint32_t lowest = UINT32_MAX;
  for (const JobTask& task : job.tasks) lowest = std::min(lowest, details_of(task).priority);
  return lowest;
}

Forecaster::Precedence Forecaster::precedence(const TaskLedger& ledger, std::uint32_t task) const {
  return {details_of(ledger.job().tasks[task]).priority, ~timetable_.turn({ledger.job().job, task}),
          ledger.urgency_of(task)};
}

Forecaster::Precedence Forecaster::least_precedence(const TaskLedger& ledger) const {
  Precedence least = precedence(ledger, 0);
  for (std::uint32_t task = 1; task < ledger.offered()->tasks.size(); task++)
    least = std::min(least, precedence(ledger, task));
  return least;
}

/// A job ends with its least urgent task, so it waits for all open tasks of other jobs that go before that one.
Forecaster::TaskFilter Forecaster::tasks_ahead_of(const TaskLedger& ledger) const {
  return [this, &ledger, least = least_precedence(ledger)](const TaskLedger& other, std::uint32_t task) {
    return &other != &ledger && precedence(other, task) >= least;
  };
}

/// The job before this one can queue only now, because an optional schedule lasts until the next job begins.
void Forecaster::add_to_backlog(const TaskLedger& ledger) {
  const std::optional<std::uint64_t> previous = backlog_.newcomer();
  if (previous && !timetable_.has_workers(*previous)) backlog_.queue_newcomer(queued_work(*jobs_.ledger(*previous)));

  double size = 0;
  for (const JobTask& task : ledger.job().tasks)
    size += static_cast<double>(task.flops) + static_cast<double>(task.bytes);
  backlog_.begin(ledger.job().job, size);

  open_tasks_.begin(ledger.job().job, queued_work(ledger).chain_flops);
  for (std::uint32_t task = 0; task < ledger.offered()->tasks.size(); task++) note_open_task(ledger, task);
}

/// Requires that no task of the job has a worker or has ended.
QueuedWork Forecaster::queued_work(const TaskLedger& ledger) const {
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  QueuedWork work;
  const auto every_task = [](const TaskLedger&, std::uint32_t) { return true; };
  each_open_task(ledger, every_task, [&](std::uint32_t task, double chain_flops) {
    work.existing.add(tasks[task].kind, tasks[task].flops, 0);
    work.chain_flops = std::max(work.chain_flops, chain_flops);
  });

  const std::vector<bool> is_contingent = contingent_tasks(*ledger.offered(), &ledger);
  for (std::uint32_t task = 0; task < tasks.size(); task++) {
    if (is_contingent[task]) continue;
    work.expected.add(tasks[task].kind, tasks[task].flops, jobs_.result_bytes(ledger, task));
    work.least = std::min(work.least, precedence(ledger, task));
  }
  return work;
}

/// The sums include only tasks of at least this precedence.
Forecaster::BegunJobs Forecaster::begun_jobs(const Precedence& least) const {
  const std::optional<QueuedWork> queued = backlog_.queued_before(least);
  if (!queued) return {{}, jobs_.ledgers()};

  BegunJobs jobs{*queued, {}};
  for (const std::uint64_t job : backlog_.visited()) jobs.ledgers.push_back(jobs_.ledger(job));
  return jobs;
}

/// Returns each worker's time for the queued work, and for the other open tasks that `counts` selects.
std::map<AgentId, Duration> Forecaster::backlog(const std::vector<OrgNode>& nodes, const TaskProgress& progress,
                                                const BegunJobs& jobs, const TaskFilter& counts) const {
  BacklogEstimate estimate(nodes, jobs.queued);
  for (const TaskLedger* ledger : jobs.ledgers) {
    const HierarchyJob& job = ledger->job();
    each_open_task(*ledger, counts, [&](std::uint32_t task, double chain_flops) {
      const auto given = progress.find({job.job, task});
      if (given == progress.end()) {
        estimate.add_task(job.tasks[task], timetable_.worker({job.job, task}), chain_flops);
      } else {
        estimate.add_time(job.tasks[task], given->second.worker, given->second.left);
      }
    });
  }
  return estimate.by_worker();
}

std::map<AgentId, Duration> Forecaster::backlog_before(const HierarchyJob& job, const std::vector<OrgNode>& nodes,
                                                       const TaskProgress& progress) const {
  const std::uint32_t priority = lowest_priority(job);
  const BegunJobs jobs = begun_jobs({priority, 0, Duration::min()});
  return backlog(nodes, progress, jobs, [&](const TaskLedger& other, std::uint32_t task) {
    return details_of(other.job().tasks[task]).priority >= priority;
  });
}

/// A job that overtakes others at the managers still waits at the workers, if these others keep all of them busy. With
/// a higher priority it waits for half a task or half a slice. If only its scheduler has put it before tasks that are
/// larger than itself, it waits for the rest of a window too.
Duration Forecaster::blocking_time(const TaskLedger& ledger, const std::vector<OrgNode>& nodes) const {
  double own_flops = 0, speed = 0, cores = 0, overtaken = 0, waits = 0;
  const std::uint32_t priority = lowest_priority(*ledger.offered());
  for (const JobTask& task : ledger.offered()->tasks) own_flops += static_cast<double>(task.flops);
  for (const OrgNode& node : nodes) {
    if (node.skills == 0) continue;
    cores += node.cores;
    speed += static_cast<double>(node.speed) * node.cores;
  }

  const Precedence least = least_precedence(ledger);
  const BegunJobs jobs = begun_jobs(least);
  for (const TaskLedger* other : jobs.ledgers)
    for (std::uint32_t number = 0; speed > 0 && number < other->job().tasks.size(); number++) {
      const JobTask& task = other->job().tasks[number];
      const TaskDetails& details = details_of(task);
      if (!other->exists(number) || other->settled(number) || details.priority > priority) continue;
      const double time = static_cast<double>(task.flops) * cores / speed;
      if (details.priority < priority) {
        const bool sliced = details.time_slice > Duration();
        overtaken += details.cores;
        waits += (sliced ? std::min(time, seconds(details.time_slice)) : time) / 2;
      } else if (precedence(*other, number) < least && static_cast<double>(task.flops) > own_flops) {
        overtaken += details.cores;
        waits += time * (facts_.limits.window - 0.5);
      }
    }

  if (overtaken == 0 || overtaken < cores) return {};
  return Duration(static_cast<std::int64_t>(std::min(waits / overtaken * 1e9, 1e18)));
}

/// The forecast knows the backlog of the workers. The tasks that are ahead also need the root's link and processor.
void Forecaster::add_queueing(PerformancePredicted& predicted, const TaskLedger& ledger, const Sight& sight) const {
  const std::vector<OrgNode>& nodes = sight.nodes();
  const TaskProgress& progress = sight.progress;
  const TaskFilter is_ahead = tasks_ahead_of(ledger);
  BegunJobs jobs;
  if (sight.unassigned) {
    jobs.queued.expected = *sight.unassigned;
    jobs.ledgers.push_back(&ledger);
  } else {
    jobs = begun_jobs(least_precedence(ledger));
  }

  TaskTotals ahead = jobs.queued.expected, own;
  for (const TaskLedger* other : jobs.ledgers) {
    const std::vector<bool> is_contingent = contingent_tasks(*other->offered(), other);
    for (std::uint32_t task = 0; task < other->job().tasks.size(); task++) {
      if (is_contingent[task] || other->settled(task) || (other != &ledger && !is_ahead(*other, task))) continue;
      const JobTask& open = other->job().tasks[task];
      const auto given = progress.find({other->job().job, task});
      const double flops = static_cast<double>(open.flops) * (given == progress.end() ? 1 : given->second.share_left);
      TaskTotals& totals = other == &ledger ? own : ahead;
      totals.add(open.kind, static_cast<std::uint64_t>(flops), jobs_.result_bytes(*other, task));
    }
  }

  PredictionFacts facts = facts_;
  if (!network_.is_even(nodes))
    facts.bandwidth = network_.link_of(profiles_.at(nodes[0].holder).machine, facts.bandwidth).download;
  const Duration alone = predicted.makespan;

  // A summed backlog already has the work ahead and the tasks that block a worker.
  if (sight.unassigned) ahead.flops.clear();
  const Duration blocked = sight.unassigned ? Duration() : blocking_time(ledger, nodes);
  const Duration queued = std::max(alone, ahead.tasks == 0 ? alone : time_behind(own, ahead, nodes, facts)) + blocked;
  if (queued > alone) set_makespan(predicted, queued);
}

}  // namespace conclave

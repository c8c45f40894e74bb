// How the root uses its scheduler before a job starts, and what it predicts for the job.

#include <fmt/format.h>

#include <algorithm>

#include "core/assert.hpp"
#include "core/clock.hpp"
#include "core/user_error.hpp"
#include "protocols/hierarchy/heft.hpp"
#include "protocols/hierarchy/root/expected_tasks.hpp"
#include "protocols/hierarchy/root/forecast_parts.hpp"
#include "protocols/hierarchy/root/root_office.hpp"
#include "protocols/hierarchy/root/stream_forecast.hpp"
#include "protocols/hierarchy/root/timetable.hpp"

namespace conclave {

namespace {

void check_schedule(const JobSchedule& schedule, const SchedulingProblem& problem, const Roster& roster) {
  const auto check_length = [&](std::size_t length, std::string_view what) {
    if (length != 0 && length != problem.tasks.size())
      throw UserError(fmt::format("the scheduler returned {} {} for a job of {} tasks; expected one per task, or none",
                                  length, what, problem.tasks.size()));
  };
  check_length(schedule.priorities.size(), "priorities");
  check_length(schedule.workers.size(), "workers");
  check_length(schedule.starts.size(), "starts");
  if (!schedule.starts.empty() && schedule.workers.empty())
    throw UserError("the scheduler returned starts without workers; expected both, or no starts");
  for (std::size_t task = 0; task < schedule.starts.size(); task++)
    for (const std::uint32_t before : problem.tasks[task].after)
      if (schedule.starts[task] < schedule.starts[before])
        throw UserError(fmt::format("the scheduler starts task {} before its predecessor {}; expected no earlier start",
                                    task, before));
  std::set<AgentId> allowed{kNobody};
  for (const SchedulingWorker& worker : problem.workers) allowed.insert(worker.agent);
  for (std::size_t task = 0; task < schedule.workers.size(); task++) {
    const AgentId agent = schedule.workers[task];
    if (allowed.contains(agent)) continue;
    const std::string name = index(agent) < roster.size() ? roster.name(agent) : fmt::format("agent {}", index(agent));
    throw UserError(fmt::format("the scheduler gave task {} to {}; expected one of the problem's workers", task, name));
  }
}

std::uint32_t lowest_priority(const HierarchyJob& job) {
  std::uint32_t lowest = UINT32_MAX;
  for (const JobTask& task : job.tasks) lowest = std::min(lowest, details_of(task).priority);
  return lowest;
}

/// For how long tasks keep each worker busy.
class BacklogEstimate {
 public:
  explicit BacklogEstimate(const std::vector<OrgNode>& nodes) : nodes_(nodes) {
    for (const OrgNode& node : nodes) {
      if (node.skills == 0) continue;
      workforce_.add(node.holder, {0, node.skills, node.speed, node.paces}, Time(), node.cores, node.memory);
      fastest_ = std::max(fastest_, static_cast<double>(node.speed));
    }
  }

  void add_time(AgentId worker, Duration time) { core_seconds_[worker] += seconds(time); }
  /// `worker` is kNobody if the task will be assigned online. `chain_flops` is the longest chain that it waits for.
  void add_task(const JobTask& task, AgentId worker, double chain_flops) {
    if (workforce_.has(worker)) {
      const Workforce::Work work{task.flops, task.kind, true, &details_of(task)};
      return add_time(worker, workforce_.time_on(worker, work) * details_of(task).cores);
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
      const double time = (own == core_seconds_.end() ? 0 : own->second / node.cores) +
                          std::max(0.0, shared[node.holder] - chain_flops_ / fastest_);
      all[node.holder] = Duration(static_cast<std::int64_t>(std::min(time * 1e9, 1e18)));
    }
    return all;
  }

 private:
  const std::vector<OrgNode>& nodes_;
  Workforce workforce_;
  double fastest_ = 1;
  std::map<AgentId, double> core_seconds_;
  std::map<std::uint32_t, double> unassigned_;  ///< flops, by kind
  double chain_flops_ = 0;
};

}  // namespace

RootOffice::Precedence RootOffice::precedence(const TaskLedger& ledger, std::uint32_t task) const {
  return {details_of(ledger.job().tasks[task]).priority, ~timetable_->turn({ledger.job().job, task}),
          ledger.urgency_of(task)};
}

/// By worker: the time for the open tasks that `counts` selects.
std::map<AgentId, Duration> RootOffice::backlog(const std::vector<OrgNode>& nodes, const TaskProgress& progress,
                                                const TaskFilter& counts) const {
  BacklogEstimate estimate(nodes);
  std::vector<double> chain;  // by task: the flops of the longest open chain that ends with it
  for (const auto& [id, ledger] : ledgers_) {
    const std::vector<JobTask>& tasks = ledger.job().tasks;
    chain.assign(tasks.size(), 0);
    for (std::uint32_t task = 0; task < tasks.size(); task++) {
      if (!ledger.exists(task) || ledger.settled(task) || !counts(ledger, task)) continue;
      for (const std::uint32_t before : tasks[task].after) chain[task] = std::max(chain[task], chain[before]);
      const auto given = progress.find({id, task});
      given == progress.end() ? estimate.add_task(tasks[task], timetable_->worker({id, task}), chain[task])
                              : estimate.add_time(given->second.worker, given->second.left);
      chain[task] += static_cast<double>(tasks[task].flops);
    }
  }
  return estimate.by_worker();
}

/// Asks the scheduler, enters the job into the ledgers and the timetable, and returns the scheduler's answer.
JobSchedule RootOffice::open_ledger(const View& view, const Offer& offer, const std::vector<OrgNode>& nodes,
                                    const TaskProgress& progress) {
  const HierarchyJob& job = *offer.job;
  SchedulingProblem problem = scheduling_problem(job.tasks, nodes, facts_);
  problem.job = job.job;
  problem.now = true_time(view);
  problem.deadline = job.deadline;
  problem.open_jobs = ledgers_.size();
  if (!ledgers_.empty()) {
    const std::uint32_t priority = lowest_priority(job);
    const auto busy = backlog(nodes, progress, [&](const TaskLedger& other, std::uint32_t task) {
      return details_of(other.job().tasks[task]).priority >= priority;
    });
    for (SchedulingWorker& worker : problem.workers) worker.backlog = busy.at(worker.agent);
  }
  JobSchedule plan;
  if (!problem.workers.empty()) plan = scheduler_ ? scheduler_->plan(problem) : tentative_heft(problem, kPlannedMost);
  check_schedule(plan, problem, view.roster);
  // A static schedule ignores who holds which role, so workers would change theirs for most tasks.
  if (rules_.switch_roles && plan.only_if_faster) plan.workers.clear(), plan.starts.clear();
  const bool has_priorities = !plan.priorities.empty();
  if (!has_priorities)
    for (const Duration rank : upward_ranks(problem, facts_.speed.flops))
      plan.priorities.push_back(static_cast<std::uint64_t>(rank.count()));
  const std::uint64_t most = INT64_MAX - plan.starts.size();  // leaves room for raise_to_order()
  for (std::uint64_t& priority : plan.priorities) priority = std::min(priority, most);
  raise_to_order(plan, job.tasks);
  std::vector<Duration> urgencies;
  urgencies.reserve(plan.priorities.size());
  for (const std::uint64_t priority : plan.priorities) urgencies.emplace_back(static_cast<std::int64_t>(priority));
  const auto entry = ledgers_.try_emplace(job.job, offer.owner, offer.job, true_time(view), std::move(urgencies)).first;
  std::uint64_t first_arrival = offer.arrival;  // an older job may still wait for its owner's answer
  for (const auto& [id, other] : jobs_)
    if (!ledgers_.contains(id)) first_arrival = std::min(first_arrival, other.arrival);
  timetable_->add(entry->second, has_priorities, offer.arrival, first_arrival);
  if (has_priorities && !plan.orders_only_jobs) timetable_->bind_task_order(job.job);
  stream_->note_arrival(view.now, entry->second, *timetable_, timetable_->order(has_priorities), plan);
  return plan;
}

/// Adopts the static schedule unless it is optional and slower, and returns the prediction. A job ends with its least
/// urgent task, so it waits for all open tasks of other jobs that go before that one.
///
/// A scheduler plans the written tasks with one latency and one bandwidth, so its schedule is judged in the same terms.
/// The lower bound is also that of the written tasks.
PerformancePredicted RootOffice::schedule(Epoch epoch, const TaskLedger& ledger, const std::vector<OrgNode>& nodes,
                                          const TaskProgress& progress, JobSchedule plan) {
  const HierarchyJob& job = *ledger.offered();
  const Precedence least = least_precedence(ledger);
  const TaskFilter ahead = [&](const TaskLedger& other, std::uint32_t task) {
    return &other != &ledger && precedence(other, task) >= least;
  };
  PredictionQueue queue{.follows = worker_order(plan, job.tasks),
                        .stated_order = timetable_->stated_order(job.job),
                        .at_team_leaders = in_teams()};
  if (ledgers_.size() > 1) queue.backlog = backlog(nodes, progress, ahead);
  const auto plain = [&](const std::vector<AgentId>& workers, const PredictionQueue& waits) {
    return expect(epoch, job, nodes, workers, ledger.urgencies(), waits, Forecasting::plain);
  };
  PerformancePredicted predicted = plain(plan.workers, queue);
  if (!plan.workers.empty() && plan.only_if_faster) {
    const PerformancePredicted online = plain({}, {.backlog = queue.backlog, .at_team_leaders = in_teams()});
    if (online.makespan <= predicted.makespan) predicted = online, plan.workers.clear();
  }
  const auto refined = [&, lower = predicted.lower] {
    PerformancePredicted whole = expect_whole(epoch, job, nodes, plan.workers, ledger.urgencies(), queue);
    if (!job.later.empty()) whole.lower = std::min(lower, whole.makespan);
    return whole;
  };
  if (!job.later.empty() || !network_.is_even(nodes)) predicted = refined();
  if (!plan.workers.empty()) timetable_->fix(job.job, plan, queue.follows);
  add_queueing(predicted, ledger, nodes, progress, ahead);
  if (const std::optional<Duration> delay = stream_->delay({ledgers_, *timetable_, progress, nodes, facts_})) {
    constexpr double kResolution = 0.05;  // of the simulation, which leaves out the managers and their links
    queue.backlog.clear();
    PerformancePredicted simulated = refined();
    if (*delay > Duration()) set_makespan(simulated, simulated.makespan + *delay);
    add_queueing(simulated, ledger, nodes, progress, ahead);
    if (seconds(std::chrono::abs(simulated.makespan - predicted.makespan)) > kResolution * seconds(predicted.makespan))
      predicted = simulated;
  }
  if (ledgers_.size() > 1) predicted.upper = {};  // the bound is for a job that has the workers to itself
  return predicted;
}

/// The workers that schedule() would fix for a job that begins alone. On an uneven network they decide the makespan,
/// because a plan does not know which of them are near. Empty on an even network, or if there would be no such plan.
std::vector<AgentId> RootOffice::preview_plan(const HierarchyJob& job, const std::vector<OrgNode>& nodes,
                                              bool in_teams) const {
  if (!previews_plans_ || rules_.switch_roles || !ledgers_.empty() || network_.is_even(nodes)) return {};
  CONCLAVE_ASSERT(scheduler_ != nullptr);
  const SchedulingProblem problem = scheduling_problem(job.tasks, nodes, facts_);
  if (problem.workers.empty()) return {};
  const std::vector<AgentId> planned = scheduler_->plan(problem).workers;
  const auto makespan = [&](const std::vector<AgentId>& workers) {
    return expect({}, job, nodes, workers, {}, {.at_team_leaders = in_teams}, Forecasting::plain).makespan;
  };
  return !planned.empty() && makespan(planned) < makespan({}) ? planned : std::vector<AgentId>();
}

RootOffice::Precedence RootOffice::least_precedence(const TaskLedger& ledger) const {
  Precedence least = precedence(ledger, 0);
  for (std::uint32_t task = 1; task < ledger.offered()->tasks.size(); task++)
    least = std::min(least, precedence(ledger, task));
  return least;
}

/// A job that overtakes others at the managers still waits at the workers, if these others keep all of them busy. With
/// a higher priority it waits for half a task or half a slice. If only its scheduler has put it before tasks that are
/// larger than itself, it waits for the rest of a window too.
Duration RootOffice::blocking_time(const TaskLedger& ledger, const std::vector<OrgNode>& nodes) const {
  double own_flops = 0, speed = 0, cores = 0, overtaken = 0, waits = 0;
  const std::uint32_t priority = lowest_priority(*ledger.offered());
  for (const JobTask& task : ledger.offered()->tasks) own_flops += static_cast<double>(task.flops);
  for (const OrgNode& node : nodes)
    if (node.skills != 0) cores += node.cores, speed += static_cast<double>(node.speed) * node.cores;
  const Precedence least = least_precedence(ledger);
  for (const auto& [id, other] : ledgers_)
    for (std::uint32_t number = 0; speed > 0 && number < other.job().tasks.size(); number++) {
      const JobTask& task = other.job().tasks[number];
      const TaskDetails& details = details_of(task);
      if (!other.exists(number) || other.settled(number) || details.priority > priority) continue;
      const double time = static_cast<double>(task.flops) * cores / speed;
      if (details.priority < priority) {
        const bool sliced = details.time_slice > Duration();
        overtaken += details.cores, waits += (sliced ? std::min(time, seconds(details.time_slice)) : time) / 2;
      } else if (precedence(other, number) < least && static_cast<double>(task.flops) > own_flops) {
        overtaken += details.cores, waits += time * (facts_.limits.window - 0.5);
      }
    }
  if (overtaken == 0 || overtaken < cores) return {};
  return Duration(static_cast<std::int64_t>(std::min(waits / overtaken * 1e9, 1e18)));
}

/// The forecast knows the backlog of the workers. The tasks that are ahead also need the root's link and processor.
void RootOffice::add_queueing(PerformancePredicted& predicted, const TaskLedger& ledger,
                              const std::vector<OrgNode>& nodes, const TaskProgress& progress,
                              const TaskFilter& is_ahead) const {
  TaskTotals ahead, own;
  for (const auto& [id, other] : ledgers_) {
    const std::vector<bool> is_contingent = contingent_tasks(*other.offered(), &other);
    for (std::uint32_t task = 0; task < other.job().tasks.size(); task++) {
      if (is_contingent[task] || other.settled(task) || (&other != &ledger && !is_ahead(other, task))) continue;
      const JobTask& open = other.job().tasks[task];
      const auto given = progress.find({id, task});
      const double flops = static_cast<double>(open.flops) * (given == progress.end() ? 1 : given->second.share_left);
      (&other == &ledger ? own : ahead).add(open.kind, static_cast<std::uint64_t>(flops), result_bytes(other, task));
    }
  }
  PredictionFacts facts = facts_;
  if (!network_.is_even(nodes))
    facts.bandwidth = network_.link_of(profiles_.at(nodes[0].holder).machine, facts.bandwidth).download;
  const Duration alone = predicted.makespan;
  const Duration queued =
      std::max(alone, ahead.tasks == 0 ? alone : time_behind(own, ahead, nodes, facts)) + blocking_time(ledger, nodes);
  if (queued > alone) set_makespan(predicted, queued);
}

}  // namespace conclave

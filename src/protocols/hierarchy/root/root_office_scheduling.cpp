// How the root uses its scheduler before a job starts, and what it predicts for the job.

#include <fmt/format.h>

#include <algorithm>

#include "core/user_error.hpp"
#include "protocols/hierarchy/heft.hpp"
#include "protocols/hierarchy/root/root_office.hpp"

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
  std::set<AgentId> allowed{kNobody};
  for (const SchedulingWorker& worker : problem.workers) allowed.insert(worker.agent);
  for (std::size_t task = 0; task < schedule.workers.size(); task++) {
    const AgentId agent = schedule.workers[task];
    if (allowed.contains(agent)) continue;
    const std::string name = index(agent) < roster.size() ? roster.name(agent) : fmt::format("agent {}", index(agent));
    throw UserError(fmt::format("the scheduler gave task {} to {}; expected one of the problem's workers", task, name));
  }
}

}  // namespace

/// Asks the scheduler. `priorities` of the answer is never empty, and fits a Duration.
JobSchedule RootOffice::plan_job(const View& view, const HierarchyJob& job, const std::vector<OrgNode>& nodes) const {
  SchedulingProblem problem = scheduling_problem(job.tasks, nodes, facts_);
  problem.job = job.job;
  JobSchedule plan;
  if (!problem.workers.empty()) plan = scheduler_ ? scheduler_->plan(problem) : tentative_heft(problem, kPlannedMost);
  check_schedule(plan, problem, view.roster);
  if (plan.priorities.empty())
    for (const Duration rank : upward_ranks(problem, facts_.speed.flops))
      plan.priorities.push_back(static_cast<std::uint64_t>(rank.count()));
  for (std::uint64_t& priority : plan.priorities) priority = std::min<std::uint64_t>(priority, INT64_MAX);
  return plan;
}

/// Adopts the static schedule unless it is optional and slower, and returns the prediction.
PerformancePredicted RootOffice::schedule(Epoch epoch, const TaskLedger& ledger, const std::vector<OrgNode>& nodes,
                                          JobSchedule plan) {
  const HierarchyJob& job = *ledger.offered();
  PerformancePredicted predicted = expect(epoch, job, nodes, plan.workers, ledger.urgencies());
  if (!plan.workers.empty() && plan.only_if_faster) {
    const PerformancePredicted online = expect(epoch, job, nodes, {}, ledger.urgencies());
    if (online.makespan <= predicted.makespan) predicted = online, plan.workers.clear();
  }
  if (!plan.workers.empty()) schedules_[job.job] = std::move(plan.workers);
  add_queueing(predicted, ledger, nodes);
  if (ledgers_.size() > 1) predicted.upper = {};  // the bound is for a job that has the workers to itself
  return predicted;
}

/// A job that overtakes others at the managers still waits at the workers, if these others keep all of them busy. With
/// a higher priority it waits for half a task or half a slice. If only its scheduler has put it before tasks that are
/// larger than itself, it waits for the rest of a window too.
Duration RootOffice::blocking_time(const TaskLedger& ledger, const std::vector<OrgNode>& nodes) const {
  double own_flops = 0, speed = 0, cores = 0, overtaken = 0, waits = 0;
  std::uint32_t priority = UINT32_MAX;
  for (const JobTask& task : ledger.offered()->tasks)
    own_flops += static_cast<double>(task.flops), priority = std::min(priority, details_of(task).priority);
  for (const OrgNode& node : nodes)
    if (node.skills != 0) cores += node.cores, speed += static_cast<double>(node.speed) * node.cores;
  const Duration least = std::ranges::min(ledger.urgencies());
  for (const auto& [id, other] : ledgers_)
    for (std::uint32_t number = 0; speed > 0 && number < other.job().tasks.size(); number++) {
      const JobTask& task = other.job().tasks[number];
      const TaskDetails& details = details_of(task);
      if (!other.exists(number) || other.settled(number) || details.priority > priority) continue;
      const double time = static_cast<double>(task.flops) * cores / speed;
      if (details.priority < priority) {
        const bool sliced = details.time_slice > Duration();
        overtaken += details.cores, waits += (sliced ? std::min(time, seconds(details.time_slice)) : time) / 2;
      } else if (other.urgency_of(number) < least && static_cast<double>(task.flops) > own_flops) {
        overtaken += details.cores, waits += time * (facts_.limits.window - 0.5);
      }
    }
  if (overtaken == 0 || overtaken < cores) return {};
  return Duration(static_cast<std::int64_t>(std::min(waits / overtaken * 1e9, 1e18)));
}

/// A job ends with its least urgent task, so it waits for all open tasks of other jobs that are at least as urgent.
void RootOffice::add_queueing(PerformancePredicted& predicted, const TaskLedger& ledger,
                              const std::vector<OrgNode>& nodes) const {
  const auto rank = [](const TaskLedger& of, std::uint32_t task) {
    return std::pair(details_of(of.job().tasks[task]).priority, of.urgency_of(task));
  };
  auto least = rank(ledger, 0);
  for (std::uint32_t task = 0; task < ledger.offered()->tasks.size(); task++)
    least = std::min(least, rank(ledger, task));
  TaskTotals ahead, own;
  for (const auto& [id, other] : ledgers_)
    for (std::uint32_t task = 0; task < other.job().tasks.size(); task++) {
      if (!other.exists(task) || other.settled(task) || rank(other, task) < least) continue;
      (&other == &ledger ? own : ahead)
          .add(other.job().tasks[task].kind, other.job().tasks[task].flops, result_bytes(other, task));
    }
  const Duration alone = predicted.makespan;
  const Duration queued =
      std::max(alone, ahead.tasks == 0 ? alone : time_behind(own, ahead, nodes, facts_)) + blocking_time(ledger, nodes);
  if (queued <= alone) return;
  const auto diluted = [&](std::uint64_t load) {
    return static_cast<std::uint64_t>(static_cast<double>(load) * seconds(alone) / seconds(queued));
  };
  predicted.makespan = queued;
  predicted.load_mean = diluted(predicted.load_mean);
  predicted.load_max = diluted(predicted.load_max);
}

}  // namespace conclave

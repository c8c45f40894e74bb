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
  const HierarchyJob& job = ledger.job();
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

/// A job ends with its least urgent task, so it waits for all open tasks of other jobs that are at least as urgent.
void RootOffice::add_queueing(PerformancePredicted& predicted, const TaskLedger& ledger,
                              const std::vector<OrgNode>& nodes) const {
  const Duration least = *std::min_element(ledger.urgencies().begin(), ledger.urgencies().end());
  TaskTotals ahead, own;
  for (const auto& [id, other] : ledgers_)
    for (std::uint32_t task = 0; task < other.job().tasks.size(); task++) {
      if (other.settled(task) || other.urgency_of(task) < least) continue;
      (&other == &ledger ? own : ahead)
          .add(other.job().tasks[task].kind, other.job().tasks[task].flops, result_bytes(other, task));
    }
  if (ahead.tasks == 0) return;
  const Duration alone = predicted.makespan, queued = time_behind(own, ahead, nodes, facts_);
  if (queued <= alone) return;
  const auto diluted = [&](std::uint64_t load) {
    return static_cast<std::uint64_t>(static_cast<double>(load) * seconds(alone) / seconds(queued));
  };
  predicted.makespan = queued;
  predicted.load_mean = diluted(predicted.load_mean);
  predicted.load_max = diluted(predicted.load_max);
}

}  // namespace conclave

// How the root uses its scheduler before a job starts.

#include <fmt/format.h>

#include <algorithm>

#include "core/clock.hpp"
#include "core/text/wording.hpp"
#include "core/user_error.hpp"
#include "protocols/hierarchy/forecast/forecaster.hpp"
#include "protocols/hierarchy/heft.hpp"
#include "protocols/hierarchy/root/root_office.hpp"
#include "protocols/hierarchy/root/timetable.hpp"

namespace conclave {

namespace {

void check_schedule(const JobSchedule& schedule, const SchedulingProblem& problem, const Roster& roster) {
  const auto check_length = [&](std::size_t length, std::string_view what) {
    if (length != 0 && length != problem.tasks.size())
      throw UserError(fmt::format("the scheduler returned {} {} for a job of {}; expected one per task, or none",
                                  length, what, counted(problem.tasks.size(), "task")));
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

}  // namespace

/// Asks the scheduler, enters the job into the ledgers and the timetable, and returns the scheduler's answer.
JobSchedule RootOffice::open_ledger(const View& view, const Offer& offer, const std::vector<OrgNode>& nodes,
                                    const std::map<AgentId, Duration>& backlog) {
  const HierarchyJob& job = *offer.job;
  SchedulingProblem problem = scheduling_problem(job.tasks, nodes, facts_);
  problem.job = job.job;
  problem.now = true_time(view);
  problem.deadline = job.deadline;
  problem.open_jobs = jobs_.begun();
  if (!backlog.empty())
    for (SchedulingWorker& worker : problem.workers) worker.backlog = backlog.at(worker.agent);

  JobSchedule plan;
  if (!problem.workers.empty()) plan = scheduler_ ? scheduler_->plan(problem) : tentative_heft(problem, kPlannedMost);
  check_schedule(plan, problem, view.roster);
  // A static schedule ignores who holds which role, so workers would change theirs for most tasks.
  if (rules_.switch_roles && plan.only_if_faster) {
    plan.workers.clear();
    plan.starts.clear();
  }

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
  const TaskLedger& ledger = jobs_.begin(job.job, true_time(view), std::move(urgencies));

  // An older job may still wait for its owner's answer.
  const std::uint64_t first_arrival = std::min(offer.arrival, jobs_.first_waiting_arrival());
  timetable_->add(ledger, has_priorities, offer.arrival, first_arrival);
  if (has_priorities && !plan.orders_only_jobs) timetable_->bind_task_order(job.job);
  forecaster_->note_arrival(view.now, ledger, timetable_->order(has_priorities), plan);
  return plan;
}

const Fleet& RootOffice::rated_fleet(const std::vector<OrgNode>& nodes) {
  if (fleet_) return *fleet_;
  std::vector<OrgNode> rated = nodes;
  rate(rated);
  return fleet_.emplace(std::move(rated));
}

/// Opens the job's ledger, adopts its static schedule unless that is optional and slower, and returns the prediction.
PerformancePredicted RootOffice::schedule(const View& view, Epoch epoch, const Offer& offer,
                                          const std::vector<OrgNode>& nodes, Team& team) {
  const bool may_shortlist = !scheduler_ || !scheduler_->needs_all_workers();
  const Forecaster::Sight sight = forecaster_->look_at(*offer.job, rated_fleet(nodes), team, view.now, may_shortlist);
  JobSchedule plan = open_ledger(view, offer, sight.nodes(), sight.backlog);

  const TaskLedger& ledger = *jobs_.ledger(offer.job->job);
  const Forecaster::Start start{epoch, ledger, sight, in_teams()};
  Forecaster::Draft draft = forecaster_->judge_schedule(start, plan);
  if (!draft.workers.empty()) timetable_->fix(ledger.job().job, std::move(plan), draft.queue.follows);
  return forecaster_->complete(start, std::move(draft));
}

}  // namespace conclave

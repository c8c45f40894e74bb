// Decides how much of the root's state the forecast for a beginning job visits.
//
// A job can use only as many workers as it has tasks. Beside other jobs in a large organisation, its forecast therefore
// runs on a shortlist: the workers that the team would choose now. Each of them is busy until the team expects it to
// have room for the job's tasks, and then for its share of the unassigned work. That work is a running sum, in which
// all tasks of the job's priority count as ahead of it. The same sums serve a small organisation with very many jobs.

#include <algorithm>
#include <cmath>

#include "protocols/hierarchy/forecast/forecaster.hpp"
#include "protocols/hierarchy/root/role_rules.hpp"

namespace conclave {

namespace {

/// A forecast visits all workers if there are at most this many, or this many for each of the job's tasks.
constexpr std::size_t kVisitedWorkersMax = 128, kVisitedWorkersPerTaskMax = 4;
/// It visits the other jobs if there are at most this many.
constexpr std::size_t kVisitedJobsMax = 1000;

/// Returns the most cores and the most memory that a task of the job needs.
TaskDetails largest_needs(const HierarchyJob& job) {
  TaskDetails needs;
  for (const JobTask& task : job.tasks) {
    needs.cores = std::max(needs.cores, details_of(task).cores);
    needs.memory = std::max(needs.memory, details_of(task).memory);
  }
  return needs;
}

/// A worker that is too small for the needs can only get the job's smaller tasks, so it needs only a free core.
Duration time_until_room(const Workforce& workforce, AgentId worker, const TaskDetails& needs, Time now) {
  if (!workforce.has(worker)) return {};

  const bool fits = needs.cores <= workforce.cores(worker) && needs.memory <= workforce.memory(worker);
  const Workforce::Choice choice = workforce.of(worker, {.details = fits ? &needs : nullptr}, now);
  return choice.done - choice.takes - now;
}

}  // namespace

bool Forecaster::is_large(std::size_t workers) const {
  return workers > kVisitedWorkersMax || jobs_.begun() > kVisitedJobsMax;
}

Forecaster::Sight Forecaster::look_at(const HierarchyJob& job, const Fleet& fleet, Team& team, Time now,
                                      bool may_shortlist) {
  const std::size_t tasks = job.tasks.size() + job.later.size();
  const bool has_spare_workers = fleet.workers() > std::max(kVisitedWorkersMax, kVisitedWorkersPerTaskMax * tasks);

  Sight sight{.fleet = fleet};
  if (jobs_.begun() > 0 && has_spare_workers && may_shortlist)
    sight.shortlist = fleet.part_with(team.likely_workers(now, job), tasks);

  if (sight.shortlist.empty() && jobs_.begun() <= kVisitedJobsMax) {
    sight.progress = progress_of(team, now);
    for (const auto& [name, given] : sight.progress) backlog_.note_started(name.job);
    if (jobs_.begun() > 0) sight.backlog = backlog_before(job, sight.nodes(), sight.progress);
  } else {
    sight.unassigned = open_tasks_.unassigned(lowest_priority(job), team.subordinates().assigned_work());
    sight.backlog = summed_backlog(job, sight, team, now);
  }

  if (const BatchDispatcher* batch = team.batch_dispatcher())
    sight.start_up = batch->start_up_waits(now, sight.nodes());
  return sight;
}

/// While unassigned tasks wait for their predecessors, the workers are free for other jobs.
std::map<AgentId, Duration> Forecaster::summed_backlog(const HierarchyJob& job, const Sight& sight, const Team& team,
                                                       Time now) const {
  const Workforce& workforce = team.estimates().workforce();
  const TaskDetails needs = largest_needs(job);
  const auto overtaken = open_tasks_.overtaken(lowest_priority(job), team.subordinates().assigned_work());
  const double chain_s = open_tasks_.longest_chain_flops() / sight.fleet.top_speed();

  std::map<AgentId, Duration> all;
  for (const OrgNode& node : sight.nodes()) {
    if (node.skills == 0) continue;
    double shared_s = 0;
    for (const auto& [kind, flops] : sight.unassigned->flops)
      if (kind == kNoSkill || has_kind(node.skills, kind))
        shared_s += flops / std::max(1.0, sight.fleet.speed_at(kind));

    const double busy_s = seconds(time_until_room(workforce, node.holder, needs, now));
    const double wait_s = std::lerp(busy_s, std::min(busy_s, overtaken.wait_s), overtaken.share);
    const double time_s = wait_s + std::max(0.0, shared_s - chain_s);
    all[node.holder] = Duration(static_cast<std::int64_t>(std::min(time_s * 1e9, 1e18)));
  }
  return all;
}

void Forecaster::note_open_task(const TaskLedger& ledger, std::uint32_t number) {
  const JobTask& task = ledger.job().tasks[number];
  const TaskDetails& details = details_of(task);
  Duration blocking = work_time(task.flops, facts_.speed.flops) / std::max(1U, details.cores);
  if (details.time_slice > Duration()) blocking = std::min(blocking, details.time_slice);

  open_tasks_.add({ledger.job().job, number},
                  {{details.priority, task.kind}, task.flops, jobs_.result_bytes(ledger, number), seconds(blocking)});
}

void Forecaster::note_settled(const TaskLedger& ledger, const TaskLedger::Settled& settled) {
  backlog_.note_started(ledger.job().job);
  open_tasks_.remove({ledger.job().job, settled.task});
  for (const std::uint32_t created : settled.created) note_open_task(ledger, created);
}

void Forecaster::forget(std::uint64_t job) {
  backlog_.end(job);
  open_tasks_.end(job);
}

void Forecaster::forget_all_jobs() {
  backlog_ = {};
  open_tasks_ = {};
}

}  // namespace conclave

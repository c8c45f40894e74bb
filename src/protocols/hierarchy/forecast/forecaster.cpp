#include "protocols/hierarchy/forecast/forecaster.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "protocols/hierarchy/forecast/forecast_parts.hpp"
#include "protocols/hierarchy/heft.hpp"
#include "protocols/hierarchy/root/expected_tasks.hpp"
#include "protocols/hierarchy/root/role_rules.hpp"

namespace conclave {

namespace {

/// A simulation counts only if it changes a makespan by more than 1 / kSimulationResolution.
constexpr std::int64_t kSimulationResolution = 20;

/// A schedule cannot react to delays, so it must gain over 1%. The mere order of messages can gain less.
bool is_worth_a_schedule(Duration planned, Duration online) {
  constexpr std::int64_t kScheduleResolution = 100;
  return online - planned > online / kScheduleResolution;
}

/// True if `fallback: manager` leaves all tasks of vacant roles to the root. A constrained task goes to any worker.
bool root_does_fallback(const HierarchyJob& job, const std::vector<OrgNode>& nodes) {
  return std::ranges::all_of(nodes, [](const OrgNode& node) { return node.parent == 0; }) &&
         std::ranges::none_of(job.tasks, [](const JobTask& task) { return details_of(task).constrained(); });
}

void refine_by_simulation(PerformancePredicted& predicted, const TreeProblem& problem) {
  const auto is_written = [](const JobTask& task) { return details_of(task).origin == TaskOrigin::written; };
  if (problem.network.is_even(problem.nodes) && std::ranges::all_of(problem.tasks, is_written)) return;

  const std::optional<Duration> simulated = simulate_tree(problem);
  if (!simulated || *simulated == Duration()) return;

  // The simulation has its own error, so a small difference counts only if it may cost a deadline.
  const Duration difference = *simulated - predicted.makespan;
  const bool risks_deadline = problem.queue.has_deadline && difference > Duration();
  if (!risks_deadline && std::chrono::abs(difference) <= predicted.makespan / kSimulationResolution) return;

  set_makespan(predicted, *simulated);
  predicted.lower = std::min(predicted.lower, predicted.makespan);
  if (predicted.upper > Duration()) predicted.upper = std::max(predicted.upper, predicted.makespan);
}

}  // namespace

Forecaster::Forecaster(const Context& context, const PredictionFacts& facts)
    : rules_(context.rules),
      profiles_(context.profiles),
      jobs_(context.jobs),
      timetable_(context.timetable),
      facts_(facts) {}

PerformancePredicted Forecaster::expect(Epoch epoch, const HierarchyJob& job, const std::vector<OrgNode>& nodes,
                                        const std::vector<AgentId>& plan, const std::vector<Duration>& urgencies,
                                        const PredictionQueue& queue) const {
  // A root that leads badly takes longer for each message.
  PredictionFacts facts = facts_;
  facts.message += lead_delay(profiles_.at(nodes[0].holder).abilities[kLead], rules_.lead_needs, facts_.message);

  // The root counts as a worker for the roles that are left to it.
  std::uint32_t needed = 0;
  for (const JobTask& task : job.tasks) needed |= task.kind < rules_.roles.size() ? 1u << task.kind : 0;
  std::uint32_t own = kinds_left_to_root(nodes, needed, profiles_, rules_), vacant = needed & ~own;
  for (const OrgNode& node : nodes) vacant &= ~node.skills;
  const std::uint32_t for_managers = vacant & kinds_with_fallback(rules_, Fallback::manager);
  if (for_managers != 0 && root_does_fallback(job, nodes)) {
    own |= for_managers;
    vacant &= ~for_managers;
  }

  std::vector<OrgNode> with_working_root;
  if (own != 0) {
    with_working_root = nodes;
    with_working_root[0].skills |= own;
    rate_workers(with_working_root, profiles_, rules_, facts_);
  }
  const std::vector<OrgNode>& working = own == 0 ? nodes : with_working_root;

  PerformancePredicted predicted = predict(epoch, job.job, job.tasks, working, facts, plan, urgencies, queue);
  refine_by_simulation(predicted, {job.tasks, working, profiles_, facts_, network_, plan, urgencies, queue});
  predicted.ignores_fallback = (vacant & ~kinds_with_fallback(rules_, Fallback::generalist)) != 0;
  return predicted;
}

/// Like expect(), but with the tasks that the job will add. The lists in the arguments follow the script's numbers.
PerformancePredicted Forecaster::expect_whole(Epoch epoch, const HierarchyJob& job, const std::vector<OrgNode>& nodes,
                                              const std::vector<AgentId>& plan, const std::vector<Duration>& urgencies,
                                              PredictionQueue queue) const {
  if (job.later.empty()) return expect(epoch, job, nodes, plan, urgencies, queue);
  const ExpectedJob whole(job);
  queue.follows = whole.renumbered(queue.follows);
  return expect(epoch, whole.job, nodes, whole.reordered(plan, kNobody), whole.reordered(urgencies, Duration()), queue);
}

Duration Forecaster::makespan_alone(const HierarchyJob& job, const std::vector<OrgNode>& nodes, bool in_teams) const {
  return expect_whole({}, job, nodes, preview_plan(job, nodes, in_teams), {}, {.at_team_leaders = in_teams}).makespan;
}

std::vector<AgentId> Forecaster::preview_plan(const HierarchyJob& job, const std::vector<OrgNode>& nodes,
                                              bool in_teams) const {
  if (!previewed_scheduler_ || rules_.switch_roles || jobs_.begun() > 0 || network_.is_even(nodes)) return {};
  const SchedulingProblem problem = scheduling_problem(job.tasks, nodes, facts_);
  if (problem.workers.empty()) return {};

  const std::vector<AgentId> planned = previewed_scheduler_->plan(problem).workers;
  const auto makespan = [&](const std::vector<AgentId>& workers) {
    return expect({}, job, nodes, workers, {}, {.at_team_leaders = in_teams}).makespan;
  };
  return !planned.empty() && is_worth_a_schedule(makespan(planned), makespan({})) ? planned : std::vector<AgentId>();
}

Duration Forecaster::handover_time(std::size_t members) const {
  return (facts_.message * 2) * static_cast<std::int64_t>(members) + facts_.latency * 4;
}

void Forecaster::note_arrival(Time now, const TaskLedger& ledger, JobOrder order, const JobSchedule& plan) {
  stream_.note_arrival(now, ledger, timetable_, order, plan);
  add_to_backlog(ledger);
}

/// A scheduler plans only the written tasks, so its schedule is judged by these.
Forecaster::Draft Forecaster::judge_schedule(const Start& start, const JobSchedule& plan) const {
  const HierarchyJob& job = *start.ledger.offered();
  PredictionQueue queue{.follows = worker_order(plan, job.tasks),
                        .stated_order = timetable_.stated_order(job.job),
                        .at_team_leaders = start.in_teams};
  const Sight& sight = start.sight;
  if (sight.unassigned) {
    queue.backlog = sight.backlog;
  } else if (jobs_.begun() > 1) {
    const BegunJobs jobs = begun_jobs(least_precedence(start.ledger));
    queue.backlog = backlog(sight.nodes(), sight.progress, jobs, tasks_ahead_of(start.ledger));
  }
  for (const auto& [worker, wait] : sight.start_up) queue.backlog[worker] += wait;
  if (jobs_.begun() > 1 && facts_.limits.bundles) queue.hold = sight.fleet.longest_hold(facts_.limits.handling) / 2;

  const auto written = [&](const std::vector<AgentId>& workers, const PredictionQueue& waits) {
    return expect(start.epoch, job, sight.nodes(), workers, start.ledger.urgencies(), waits);
  };
  const PerformancePredicted planned = written(plan.workers, queue);
  if (!plan.workers.empty() && plan.only_if_faster) {
    const PerformancePredicted online =
        written({}, {.backlog = queue.backlog, .at_team_leaders = start.in_teams, .hold = queue.hold});
    if (!is_worth_a_schedule(planned.makespan, online.makespan)) return {online, std::move(queue), {}};
  }
  return {planned, std::move(queue), plan.workers};
}

/// The lower bound stays that of the written tasks.
PerformancePredicted Forecaster::complete(const Start& start, Draft draft) const {
  const HierarchyJob& job = *start.ledger.offered();
  const Sight& sight = start.sight;
  const auto refined = [&] {
    PerformancePredicted whole =
        expect_whole(start.epoch, job, sight.nodes(), draft.workers, start.ledger.urgencies(), draft.queue);
    if (!job.later.empty()) whole.lower = std::min(draft.predicted.lower, whole.makespan);
    return whole;
  };

  PerformancePredicted predicted = job.later.empty() ? draft.predicted : refined();
  add_queueing(predicted, start.ledger, sight);

  // In a stream, the simulated delay replaces the backlog, which it includes.
  const std::optional<Duration> delay =
      sight.unassigned ? std::nullopt : stream_.delay({jobs_, timetable_, sight.progress, sight.nodes(), facts_});
  if (delay) {
    draft.queue.backlog = sight.start_up;
    PerformancePredicted simulated = refined();
    if (*delay > Duration()) set_makespan(simulated, simulated.makespan + *delay);
    add_queueing(simulated, start.ledger, sight);
    const double difference = seconds(std::chrono::abs(simulated.makespan - predicted.makespan));
    if (difference > 1.0 / kSimulationResolution * seconds(predicted.makespan)) predicted = simulated;
  }

  // The bound is for a job that has all workers to itself.
  if (jobs_.begun() > 1 || !sight.start_up.empty()) predicted.upper = {};

  // The workers that are not on a shortlist get no task of the job.
  const auto is_worker = [](const OrgNode& node) { return node.skills != 0; };
  if (const auto listed = static_cast<std::uint64_t>(std::ranges::count_if(sight.shortlist, is_worker)); listed > 0)
    predicted.load_mean = predicted.load_mean * listed / sight.fleet.workers();
  predicted.sums_load = sight.unassigned.has_value();
  return predicted;
}

}  // namespace conclave

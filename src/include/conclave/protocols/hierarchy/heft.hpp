// HEFT (Topcuoglu, Hariri, Wu 2002): task priorities, and a static schedule that is computed before a job begins. The
// schedule is a baseline for dynamic schedulers.
#pragma once

#include <vector>

#include "protocols/hierarchy/root/prediction.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {

/// Returns each task's upward rank: the mean time from its start to the end of the job. A higher rank is more urgent.
std::vector<Duration> upward_ranks(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                   const PredictionFacts& facts);

/// Returns the worker for each task. In order of upward rank, each task goes to the worker that finishes it first,
/// possibly in a gap between scheduled tasks. Requires that `nodes` has workers directly below the root.
std::vector<AgentId> plan_by_heft(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                  const PredictionFacts& facts);

SchedulingProblem scheduling_problem(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                     const PredictionFacts& facts);
/// `speed` is assumed if the problem has no workers.
std::vector<Duration> upward_ranks(const SchedulingProblem& problem, std::uint64_t speed = 1);
/// Requires at least one worker. Without `insertion`, a task follows all tasks already scheduled on its worker.
std::vector<AgentId> plan_by_heft(const SchedulingProblem& problem, bool insertion = true);
/// Like plan_by_heft(), but also returns the start times, which follow each worker's backlog.
JobSchedule heft_schedule(const SchedulingProblem& problem, bool insertion = true);

/// The limit on tasks times members up to which a job is planned task by task.
inline constexpr std::uint64_t kPlannedMost = 100'000;
/// Returns the workers of a HEFT schedule, marked `only_if_faster`. The result is empty if another job is open, an
/// estimate is uncertain, or tasks times members exceed `plan_up_to`.
JobSchedule tentative_heft(const SchedulingProblem& problem, std::uint64_t plan_up_to);

}  // namespace conclave

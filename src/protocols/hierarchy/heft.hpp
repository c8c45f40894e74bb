// HEFT (Topcuoglu, Hariri, Wu 2002): which tasks are urgent, and a schedule made before a job begins, with all that is
// known then. The schedule is a baseline for those who decide as they go.
#pragma once

#include <vector>

#include "protocols/hierarchy/root/prediction.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {

/// By task: its upward rank, the mean time from its beginning to the end of the job. Who is urgent has most.
std::vector<Duration> upward_ranks(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                   const PredictionFacts& facts);

/// By task: the worker that should do it. Tasks are taken by their upward rank; each goes where it ends first, also
/// between tasks that are there already. Requires workers among the nodes, who report to the root.
std::vector<AgentId> plan_by_heft(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                  const PredictionFacts& facts);

SchedulingProblem scheduling_problem(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                                     const PredictionFacts& facts);
/// `speed` is assumed if the problem has no workers.
std::vector<Duration> upward_ranks(const SchedulingProblem& problem, std::uint64_t speed = 1);
/// Requires workers. Without `insertion`, a task goes after all that its worker has already.
std::vector<AgentId> plan_by_heft(const SchedulingProblem& problem, bool insertion = true);
/// The same with the start times, after each worker's backlog.
JobSchedule heft_schedule(const SchedulingProblem& problem, bool insertion = true);

/// Tasks times members of a job that is planned task by task.
inline constexpr std::uint64_t kPlannedMost = 100'000;
/// The workers of a HEFT schedule, to be used only if that is faster. None if another job is open, an estimate is
/// uncertain, or tasks times members exceed `plan_up_to`.
JobSchedule tentative_heft(const SchedulingProblem& problem, std::uint64_t plan_up_to);

}  // namespace conclave

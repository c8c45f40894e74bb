// Bounds on the makespan of a job: one that no organisation of the members can beat, and one that a given organisation
// keeps to if the job runs alone and without faults.
//
// There is no upper bound with another job, a fault, a reorganisation, a change of role, `elastic` or the pipeline. Nor
// is there one for tasks that are dynamic or have priorities, cores, memory, `times` or model calls. The trace then has
// an `upper` of 0.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocols/hierarchy/root/prediction.hpp"

namespace conclave {

/// Operations per second at one kind of task.
struct ComputePower {
  double total = 0;
  double fastest_core = 0;
};

/// What least_makespan() has computed from one set of profiles, so that later jobs need not visit the members.
struct KnownPowers {
  std::map<std::uint32_t, ComputePower> by_kind;
  /// The total of the members that have at least these cores and this memory, which is one of `memories`.
  std::map<std::pair<std::uint32_t, std::uint64_t>, double> by_needs;
  std::set<std::uint64_t> memories;
};

/// Returns the largest of the work over the total power, the same for each role, and the critical path on the fastest
/// able hosts. It uses the actual work of the tasks that are `counted`, and assumes that all members work, in any role,
/// and that data cost nothing. `critical_path` gets the seconds of each task. Requires at least one profile.
Duration least_makespan(const std::vector<JobTask>& tasks, const std::function<bool(std::uint32_t)>& counted,
                        const Profiles& profiles, KnownPowers& known, const std::vector<RoleSection>& roles,
                        const PredictionFacts& facts,
                        const std::function<double(const std::vector<double>&)>& critical_path);

/// Extends Graham's bound. It assumes that hosts are as fast as declared, that no other traffic uses the links, and
/// that every estimate is at the top of its `uncertainty`. The bound is the sum of three parts:
/// - The work over the speed of the weakest pool. A pool is the fastest qualified workers of one manager, or one worker
/// if the scheduler chooses workers.
/// - The longest chain, if each task runs on the slowest qualified worker, behind `window` - 1 of the longest tasks,
/// and crosses the slowest routes.
/// - Twice the time for all orders, results and data on the slowest link, for each level.
/// It is never above the time of all tasks in turn on the slowest qualified worker, with their messages and data.
/// `planned` says that the workers of the tasks are fixed in advance. `ordered` says that their order is fixed too, and
/// then only the time in turn applies. With `waits`, each task's work also includes its slowest round trip over
/// `window`. Returns zero if there is no bound.
Duration most_makespan(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                       const PredictionFacts& facts, bool planned, bool ordered, bool waits = false);

}  // namespace conclave

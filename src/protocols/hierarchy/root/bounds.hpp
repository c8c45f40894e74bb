// Bounds on the makespan of a job: one that no organisation of the members can beat, and one that a given organisation
// keeps to if the job runs alone and without faults. docs/reference/hierarchy-rules.md has the formulas.
#pragma once

#include <functional>
#include <vector>

#include "protocols/hierarchy/root/prediction.hpp"

namespace conclave {

/// With the actual work of the tasks that are `counted`, if all members worked, in any role, and data cost nothing.
/// `critical_path` gets the seconds of each task. Requires at least one profile.
Duration least_makespan(const std::vector<JobTask>& tasks, const std::function<bool(std::uint32_t)>& counted,
                        const Profiles& profiles, const std::vector<RoleSection>& roles, const PredictionFacts& facts,
                        const std::function<double(const std::vector<double>&)>& critical_path);

/// `planned` says that the workers of the tasks are fixed in advance, and `ordered` that their order is too. With
/// `waits`, it allows for workers that wait for orders. Zero if there is no bound.
Duration most_makespan(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                       const PredictionFacts& facts, bool planned, bool ordered, bool waits = false);

}  // namespace conclave

// Improves a split of workers among roles by the time at which the job would end. Tasks cannot be divided, so a slow
// holder adds nothing to a role whose tasks take it longer than the whole job.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/hierarchy/root/role_balance.hpp"

namespace conclave {

struct FasterSplit {
  /// The roles of each candidate, as bits of their indices.
  std::vector<std::uint32_t> held;
  /// True if the busiest role has more work per power than in the split from which the search began.
  bool limits_throughput = false;
};

/// Searches locally from `held`, and rates each split by a list schedule of the tasks. Returns nothing if no split is
/// clearly faster, if a candidate holds several roles, or if a task has cores, memory, a table of times or model calls.
/// With `keep_throughput`, which applies once jobs have overlapped, the busiest role must not get more work per power.
std::optional<FasterSplit> find_faster_split(const std::vector<JobTask>& tasks, const std::vector<RoleLoad>& roles,
                                             const std::vector<RoleCandidate>& candidates,
                                             const std::vector<std::uint32_t>& held, bool keep_throughput);

}  // namespace conclave

// How much computing power each member has, and a division of unequal members among roles by their power.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/profile.hpp"

namespace conclave {

/// Returns for each agent the operations per second that its host gives it, in thousandths of the strongest agent's and
/// at least 1. Agents that share a host share its cores. All get 1000 if some speed is unknown.
std::map<AgentId, std::uint32_t> relative_power(const Profiles& profiles, bool all_cores);

struct RoleLoad {
  std::uint64_t work = 0;
  /// The maximum number of holders.
  std::uint64_t most = 0;
  /// The work of the role's largest task.
  std::uint64_t longest = 0;
  /// The kind of the role's tasks.
  std::uint32_t kind = 0;
  /// The minimum number of holders.
  std::uint64_t fewest = 0;
};
struct RoleCandidate {
  /// The number of roles that the candidate may hold.
  std::uint64_t slots = 1;
  /// The candidate's computing power for each role, or 0 if it may not hold that role.
  std::vector<std::uint64_t> power;
  /// The number of cores among which `power` is divided.
  std::uint32_t cores = 1;
};

/// Returns each candidate's roles, as bits of their indices. Candidates with the fewest choices go first, then the
/// strongest. Each takes the role with the most work for its power, as in the longest-processing-time rule (Graham
/// 1969). That rule gives a strong member to every role. So each may instead take the role that lacks most of its share
/// of the power, if the busiest role then needs clearly less time.
std::vector<std::uint32_t> balance_roles(const std::vector<RoleLoad>& roles,
                                         const std::vector<RoleCandidate>& candidates);

struct RoleTimes {
  /// The longest time that the holders of one role need for its work.
  Duration busiest{};
  /// The time if all workers shared the work of all roles.
  Duration even{};
};

/// Leaves out the roles that have no holder. Requires nodes with speeds.
RoleTimes role_times(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes, std::size_t roles);

}  // namespace conclave

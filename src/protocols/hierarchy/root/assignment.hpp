// Roles to agents. Each role wants a number of holders, each agent may hold a number of roles and has a capacity of
// each resource, each pair has a cost or cannot be; a place left empty costs its penalty, and much more while the role
// has not the least holders that it must have. Two roles that nobody may hold together are a resource of which each of
// them demands all that an agent has. Costs are integers.
//
//   greedy    roles in the order of criticality, each takes the cheapest agents that are left: the baseline. On square
//             problems with costs drawn from exp(1) it costs H(n), where the optimum costs the sum of 1/k² (Aldous
//             2001)
//   optimal   min-cost flow (words/auction/best_assignment.hpp), of which the rectangular assignment problem is the
//   case that all
//             numbers are 1. The resources are priced into the costs by Lagrangian relaxation, and what exceeds them
//             after that is repaired
//
// The optimal method comes with a dual solution. By weak duality, for any prices u of roles, v of agents and w of their
// resources (both at least 0), no assignment costs less than
//
//   sum over roles of min(empty(n) + n u)  -  sum of slots v  -  sum of capacity w
//                                          -  sum over pairs of max(0, u - v - cost - demand w)
//
// where empty(n) is what the places cost that n holders leave empty. So whoever has the prices can check the bound
// without knowing how they were found.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

namespace conclave {

/// An empty place of those that a role must have costs so many times as much as another one.
inline constexpr std::int64_t kMustWeight = 10;

/// A pair that cannot be.
inline constexpr std::int64_t kForbidden = -1;

struct AssignmentProblem {
  std::size_t agents = 0;
  std::vector<std::uint64_t> counts;     ///< by role
  std::vector<std::uint64_t> leasts;     ///< by role: so many of them it must have; none if not said
  std::vector<std::uint64_t> penalties;  ///< by role, for one left empty
  std::vector<std::uint64_t> slots;      ///< by agent
  std::size_t resources = 0;
  std::vector<std::uint64_t> demands;     ///< [role × resources + resource]
  std::vector<std::uint64_t> capacities;  ///< [agent × resources + resource]
  std::vector<std::int64_t> costs;        ///< [role × agents + agent]

  std::size_t roles() const { return counts.size(); }
  std::int64_t cost(std::size_t role, std::size_t agent) const { return costs[role * agents + agent]; }
  std::uint64_t least(std::size_t role) const { return leasts.empty() ? 0 : leasts[role]; }
  /// Of an empty place, and of one of those that there must be.
  std::int64_t penalty(std::size_t role, bool must) const {
    return static_cast<std::int64_t>(penalties[role]) * (must ? kMustWeight : 1);
  }
  std::int64_t cost_of_empty(std::size_t role, std::uint64_t filled) const {
    const std::uint64_t must = least(role) > filled ? least(role) - filled : 0;
    return static_cast<std::int64_t>(counts[role] - filled - must) * penalty(role, false) +
           static_cast<std::int64_t>(must) * penalty(role, true);
  }
};

struct RoleAssignment {
  std::vector<std::vector<std::uint32_t>> holders;  ///< by role: agents, ascending
  std::int64_t cost = 0;                            ///< penalties included
};

/// See above. A bound of 0 with empty prices claims nothing.
struct DualCertificate {
  std::int64_t bound = 0;
  std::vector<std::int64_t> roles;
  std::vector<std::int64_t> agents;
  std::vector<std::int64_t> resources;
};

struct Solution {
  RoleAssignment assignment;
  DualCertificate certificate;
};

/// Takes roles in the order given, which is that of their criticality.
RoleAssignment assign_greedily(const AssignmentProblem& problem);
/// Optimal if bound and cost are equal, as they are without resources; otherwise the difference is the gap.
Solution assign_optimally(const AssignmentProblem& problem);

std::int64_t cost_of(const AssignmentProblem& problem, const std::vector<std::vector<std::uint32_t>>& holders);
/// What the prices prove.
std::int64_t bound_of(const AssignmentProblem& problem, const DualCertificate& prices);

}  // namespace conclave

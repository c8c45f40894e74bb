// Which roles the open jobs need and no worker holds, and so which roles a member without one should take. Sets of
// roles are bits, by the kind of task.
//
// In the outcome, `assignment_efficiency` weights the last design's places by criticality and suitability, and a role
// that a later job needs and no member can take counts as an empty place.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/hierarchy/root/planning.hpp"

namespace conclave {

class RoleCoverage {
 public:
  /// Borrows all its arguments.
  RoleCoverage(const PlanningRules& rules, const Profiles& profiles, const Incumbency& incumbency)
      : rules_(rules), profiles_(profiles), incumbency_(incumbency) {}

  /// Takes the present organisation and the roles that the jobs need. Returns the roles that have become vacant.
  std::uint32_t update(const std::vector<OrgNode>& nodes, std::uint32_t needed);
  /// The vacant roles whose tasks the root executes itself.
  std::uint32_t own_kinds() const { return own_kinds_; }
  /// True if the role is needed, and neither a worker nor the root has it.
  bool is_uncovered(std::uint32_t kind) const { return kind < 32 && ((vacant_ & ~own_kinds_) >> kind & 1); }
  /// True if the root has no subordinates.
  bool is_root_alone() const { return lone_root_ != kNobody; }
  /// The uncovered roles whose tasks fail by `fallback: report`. While the root is alone, a role's tasks wait instead
  /// if one of the group's `members` is away, or if one that may hold the role has not been placed yet.
  std::uint32_t failing_kinds(std::uint32_t members) const;

  /// The roles for a member that has no place. None is among `full`.
  std::uint32_t skills_for(AgentId agent, std::uint32_t full = 0) const;
  /// Takes the roles from the nodes that have subordinates, and gives roles to the other nodes that have none.
  void put_to_work(std::vector<OrgNode>& nodes) const;
  /// Returns for the roles in `needed` how many have no holder, and how many holders are missing to reach `fewest`.
  std::pair<std::uint32_t, std::uint32_t> vacancies(std::vector<OrgNode> nodes, std::uint32_t needed) const;

 private:
  const PlanningRules& rules_;
  const Profiles& profiles_;
  const Incumbency& incumbency_;
  /// Each of these sets contains the next.
  std::uint32_t needed_ = 0;
  std::uint32_t vacant_ = 0;
  std::uint32_t own_kinds_ = 0;
  AgentId lone_root_ = kNobody;  ///< The root, while it has no subordinates.
};

}  // namespace conclave

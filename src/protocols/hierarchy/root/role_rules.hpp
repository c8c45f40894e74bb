// What the members' profiles and roles imply for an organisation. Every holder of a node must have a profile.
//
// An agent does not manage if that would leave a role without a holder. While a root has no subordinates and members of
// its group are away, the tasks that `fallback: report` forbids it wait. They fail once it has subordinates without
// that role, or once all members have registered and none may hold it.
//
// A task that no holder of its role has the cores or the memory for goes to another member, but to a worker without
// that role only if `fallback` is not `report`.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/root/planning.hpp"
#include "protocols/hierarchy/root/prediction.hpp"

namespace conclave {

/// Sets each worker's speed and paces from its abilities and its machine, which it may share with other workers.
void rate_workers(std::vector<OrgNode>& nodes, const Profiles& profiles, const PlanningRules& rules,
                  const PredictionFacts& facts);

/// True if the kind of task is among these bits.
inline bool has_kind(std::uint32_t kinds, std::uint32_t kind) {
  return kind < 32 && (kinds >> kind & 1) != 0;
}

/// The kinds of tasks whose role has the fallback, as bits.
std::uint32_t kinds_with_fallback(const PlanningRules& rules, Fallback fallback);

/// The kinds of tasks that a root with this profile never executes, as bits. Their `fallback: report` forbids a
/// stand-in, and the root may not hold their role or has no ability for it at all.
std::uint32_t kinds_refused_by_root(const Profile& root, const PlanningRules& rules);

/// The kinds of tasks among `needed` whose role no node holds and the root may hold, as bits.
std::uint32_t kinds_left_to_root(const std::vector<OrgNode>& nodes, std::uint32_t needed, const Profiles& profiles,
                                 const PlanningRules& rules);

/// The number of workers to which each role is assigned.
std::vector<std::uint32_t> holders_by_role(const std::vector<OrgNode>& nodes, const PlanningRules& rules);

}  // namespace conclave

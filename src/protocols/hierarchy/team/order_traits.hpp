// The properties of an order that limit where and when a manager can place it. They depend on no manager's state.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/reservation.hpp"

namespace conclave {

/// A set of skills has one bit for each kind of task below this number. No worker has a role for any other kind.
inline constexpr std::uint32_t kSkillBits = 32;

inline std::uint32_t priority_of(const HierarchyDelegate& order) {
  return details_of(order.task).priority;
}

/// Returns the cores and the memory that the task reserves while it runs.
inline WorkerResources resources_for(const HierarchyDelegate& order) {
  return {std::max(1U, details_of(order.task).cores), details_of(order.task).memory};
}

/// Returns true if only a worker with the role for the task's kind may execute it.
inline bool needs_role(const HierarchyDelegate& order) {
  return order.kind == OrderKind::by_role && order.task.kind != kNoSkill;
}

/// Returns true if one free core is not enough for the task, so that smaller tasks could keep it waiting forever.
inline bool is_wide(const HierarchyDelegate& order) {
  return details_of(order.task).cores > 1 || details_of(order.task).memory > 0;
}

/// Returns true if a manager has no free choice of the task's worker.
inline bool is_restricted(const HierarchyDelegate& order) {
  return details_of(order.task).restricted() || order.avoids_electors.has_value();
}

/// Returns true if a team with these skills may borrow the task. A restricted task is never lent, because that team may
/// have no suitable worker, and an author keeps its task.
inline bool can_lend(const HierarchyDelegate& order, std::uint32_t skills) {
  const std::uint32_t kind = order.task.kind;
  return (!needs_role(order) || (kind < kSkillBits && (skills >> kind & 1) != 0)) && !is_restricted(order);
}

/// Returns true if the user's order of work forbids that `later`, which is behind `first` in the queue, overtakes it.
inline bool is_stated_before(const HierarchyDelegate& first, const HierarchyDelegate& later) {
  if (first.stated_order == StatedOrder::none) return false;
  return first.name.job != later.name.job ||
         (first.stated_order == StatedOrder::of_tasks && first.urgency != later.urgency);
}

}  // namespace conclave

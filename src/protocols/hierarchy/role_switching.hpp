// Roles that follow the work (`switch_roles`). A change needs no message and no new epoch:
//
// - The root assigns roles as usual, and also *permits* each worker the others that it is able to hold.
// - A manager may give a task to any worker that is permitted its role, but prefers the holders (WorkerChoice).
// - A worker changes its role when it starts a task of another one, and never gives up a role in which it is working.
//
// Sets of roles are bits, by the kind of their tasks.
//
// A fixed division would leave workers idle between the stages of a job, or if five workers share three equal roles.
// Switching replaces the redesigns for another mix of roles, and `adaptive` then uses no static schedule.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/outbox.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// A worker keeps its role while one of this many most urgent tasks needs it. The tasks of a role with too few holders
/// collect at the head of the queue until they fill this range, so it is the hysteresis of a change.
inline constexpr std::size_t kRoleLookahead = 64;

/// Returns the bit of the role that a worker needs for the order, or 0 if it needs none.
std::uint32_t role_bit(const HierarchyDelegate& order);

/// The roles that the root has assigned to the node, without those that are only permitted.
inline std::uint32_t assigned_roles(const OrgNode& node) {
  return node.skills == 0 ? 0 : node.assigned.value_or(node.skills);
}

/// Adds the permitted roles to the `skills` of the workers. A role is permitted to no more than its `most` workers, and
/// its first `fewest` holders are permitted no other. Managers above a changed worker lose their appointments.
void permit_roles(std::vector<OrgNode>& nodes, const Profiles& profiles, const std::vector<RoleSection>& roles);

/// The roles that one worker holds.
class WorkerRoles {
 public:
  WorkerRoles(std::vector<RoleSection> roles, Profile profile)
      : roles_(std::move(roles)), profile_(std::move(profile)) {}

  /// The worker keeps its present roles, unless the root has assigned others or no longer permits them.
  void take_place(const OrgNode& node);
  bool lacks_role_for(const HierarchyDelegate& order) const { return (role_bit(order) & permitted_ & ~held_) != 0; }
  /// Takes the role for the order, and gives up others if necessary. Returns false if it would have to give up one of
  /// the `busy` roles.
  bool change_for(const HierarchyDelegate& order, std::uint32_t busy, Outbox& out);

 private:
  bool can_hold_together(std::uint32_t roles) const;
  std::vector<std::string> names_of(std::uint32_t roles) const;

  std::vector<RoleSection> roles_;
  Profile profile_;
  std::uint32_t assigned_ = 0;
  std::uint32_t permitted_ = 0;
  std::uint32_t held_ = 0;
};

/// A manager's estimate of the roles that its workers will hold after the tasks that it has given them.
class ExpectedRoles {
 public:
  /// `before` is the estimate for the previous organisation, or null.
  ExpectedRoles(const std::vector<OrgNode>& nodes, const ExpectedRoles* before);

  struct Worker {
    std::uint32_t assigned = 0;
    std::uint32_t held = 0;
    Time busy_until{};
  };
  const std::map<AgentId, Worker>& workers() const { return workers_; }
  bool holds(AgentId worker, std::uint32_t role) const { return (workers_.at(worker).held & role) != 0; }
  bool has_holder(std::uint32_t role) const;
  void note_task(AgentId worker, std::uint32_t role, Time done);

 private:
  std::map<AgentId, Worker> workers_;
};

}  // namespace conclave

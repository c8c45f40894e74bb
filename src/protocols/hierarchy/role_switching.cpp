#include "protocols/hierarchy/role_switching.hpp"

#include <algorithm>
#include <bit>

#include "core/assert.hpp"
#include "protocols/hierarchy/root/planning.hpp"
#include "words/hierarchy/role_events.hpp"

namespace conclave {

std::uint32_t role_bit(const HierarchyDelegate& order) {
  return order.kind == OrderKind::by_role && order.task.kind < 32 ? 1U << order.task.kind : 0;
}

void permit_roles(std::vector<OrgNode>& nodes, const Profiles& profiles, const std::vector<RoleSection>& roles) {
  std::vector<std::uint32_t> permits(roles.size());  // by role
  std::vector<bool> stays(nodes.size());
  for (std::size_t i = 1; i < nodes.size(); i++)
    for (std::size_t kind = 0; kind < roles.size(); kind++)
      if ((assigned_roles(nodes[i]) >> kind & 1) != 0 && permits[kind]++ < roles[kind].fewest) stays[i] = true;

  for (std::size_t i = 1; i < nodes.size(); i++) {
    const std::uint32_t assigned = assigned_roles(nodes[i]);
    std::uint32_t skills = assigned;
    for (std::size_t kind = 0; assigned != 0 && !stays[i] && kind < roles.size(); kind++) {
      const bool full = roles[kind].most > 0 && permits[kind] >= roles[kind].most;
      if (full || (assigned >> kind & 1) != 0 || !may_hold(profiles.at(nodes[i].holder), roles, kind)) continue;
      skills |= 1U << kind;
      permits[kind]++;
    }

    nodes[i].assigned = skills == assigned ? std::nullopt : std::optional(assigned);
    if (std::exchange(nodes[i].skills, skills) == skills) continue;
    for (std::size_t at = i; at != 0; at = nodes[at].parent) nodes[nodes[at].parent].appointment = nullptr;
  }
}

void WorkerRoles::take_place(const OrgNode& node) {
  const std::uint32_t existing = (1U << roles_.size()) - 1, assigned = assigned_roles(node) & existing;
  permitted_ = node.skills & existing;
  if (assigned != assigned_ || (held_ & ~permitted_) != 0) held_ = assigned;
  assigned_ = assigned;
}

bool WorkerRoles::change_for(const HierarchyDelegate& order, std::uint32_t busy, Outbox& out) {
  CONCLAVE_ASSERT(lacks_role_for(order));
  const std::uint32_t wanted = role_bit(order);

  std::uint32_t kept = held_ & busy;
  if (kept != 0 && !can_hold_together(kept | wanted)) return false;
  for (std::uint32_t role = std::bit_floor(held_); role != 0; role >>= 1)
    if ((held_ & role) != 0 && can_hold_together(kept | role | wanted)) kept |= role;

  out.emit(RoleChanged{.role = roles_[order.task.kind].skill,
                       .dropped = names_of(held_ & ~kept),
                       .kept = names_of(kept),
                       .job = order.name.job,
                       .task = order.name.task});
  held_ = kept | wanted;
  return true;
}

bool WorkerRoles::can_hold_together(std::uint32_t roles) const {
  if (static_cast<std::uint32_t>(std::popcount(roles)) > profile_.roles_max) return false;

  std::vector<std::uint32_t> left = profile_.capacity;
  for (std::size_t kind = 0; kind < roles_.size(); kind++) {
    if ((roles >> kind & 1) == 0) continue;
    if ((excluded_by(roles_, kind) & roles) != 0) return false;
    for (std::size_t resource = 0; resource < roles_[kind].demand.size(); resource++) {
      if (left[resource] < roles_[kind].demand[resource]) return false;
      left[resource] -= roles_[kind].demand[resource];
    }
  }
  return true;
}

std::vector<std::string> WorkerRoles::names_of(std::uint32_t roles) const {
  std::vector<std::string> names;
  for (std::size_t kind = 0; kind < roles_.size(); kind++)
    if ((roles >> kind & 1) != 0) names.push_back(roles_[kind].skill);
  return names;
}

ExpectedRoles::ExpectedRoles(const std::vector<OrgNode>& nodes, const ExpectedRoles* before) {
  for (std::size_t i = 1; i < nodes.size(); i++) {
    const OrgNode& node = nodes[i];
    if (node.skills == 0) continue;
    Worker worker = before && before->workers_.contains(node.holder) ? before->workers_.at(node.holder) : Worker();
    if (worker.assigned != assigned_roles(node) || (worker.held & ~node.skills) != 0)
      worker.assigned = worker.held = assigned_roles(node);
    workers_.emplace(node.holder, worker);
  }
}

bool ExpectedRoles::has_holder(std::uint32_t role) const {
  return std::ranges::any_of(workers_, [&](const auto& each) { return (each.second.held & role) != 0; });
}

void ExpectedRoles::note_task(AgentId worker, std::uint32_t role, Time done) {
  Worker& own = workers_.at(worker);
  own.busy_until = std::max(own.busy_until, done);
  if ((role & ~own.held) != 0) own.held = (own.held & (own.held - 1)) | role;  // a worker drops its first role
}

}  // namespace conclave

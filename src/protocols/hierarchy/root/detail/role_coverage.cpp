#include "protocols/hierarchy/root/detail/role_coverage.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "protocols/hierarchy/role_switching.hpp"
#include "protocols/hierarchy/root/organisation.hpp"
#include "protocols/hierarchy/root/role_rules.hpp"

namespace conclave {

namespace {

/// The skill of a worker that suits no role, and takes only the tasks that any worker may do. No role has this bit.
constexpr std::uint32_t kAnything = 1u << 31;

}  // namespace

std::uint32_t RoleCoverage::update(const std::vector<OrgNode>& nodes, std::uint32_t needed) {
  const std::uint32_t vacant_before = vacant_;
  needed_ = vacant_ = needed;
  for (auto node = nodes.begin(); node != nodes.end() && vacant_ != 0; ++node) vacant_ &= ~node->skills;
  own_kinds_ = vacant_ == 0 ? 0 : kinds_left_to_root(nodes, needed, profiles_, rules_);
  lone_root_ = nodes.size() == 1 ? nodes[0].holder : kNobody;
  CONCLAVE_ASSERT((own_kinds_ & ~vacant_) == 0);
  return vacant_ & ~vacant_before;
}

std::uint32_t RoleCoverage::failing_kinds(std::uint32_t members) const {
  const std::uint32_t uncovered = vacant_ & ~own_kinds_;
  if (uncovered == 0 || (is_root_alone() && profiles_.size() < members)) return 0;

  std::uint32_t failing = uncovered & kinds_with_fallback(rules_, Fallback::report);
  if (!is_root_alone()) return failing;

  for (const auto& [member, profile] : profiles_)
    for (std::size_t kind = 0; member != lone_root_ && kind < rules_.roles.size(); kind++)
      if (may_hold(profile, rules_.roles, kind)) failing &= ~(1u << kind);
  return failing;
}

std::uint32_t RoleCoverage::skills_for(AgentId agent, std::uint32_t full) const {
  const Profile& profile = profiles_.at(agent);
  std::vector<std::uint32_t> left = profile.capacity;
  std::uint32_t skills = 0, roles = 0;
  // Between jobs any role may be needed next, and with `switch_roles` a later job does not lead to a new design.
  const std::uint32_t needed = needed_ == 0 || rules_.switch_roles ? ~0u : needed_;

  // Vacant roles come first, then the member's earlier roles, so that the designed mix of roles returns with it.
  const auto before = incumbency_.skills.find(agent);
  for (const std::uint32_t preferred : {vacant_, before == incumbency_.skills.end() ? 0 : before->second, ~0u})
    for (std::uint32_t kind = 0; kind < rules_.roles.size() && roles < profile.roles_max; kind++) {
      const RoleSection& role = rules_.roles[kind];
      const bool wanted = (preferred & needed & ~full & ~skills) >> kind & 1;
      if (!wanted || profile.abilities[kind + 1] < role.least || (excluded_by(rules_.roles, kind) & skills)) continue;

      bool fits = true;
      for (std::size_t k = 0; k < role.demand.size(); k++) fits = fits && left[k] >= role.demand[k];
      if (!fits) continue;
      for (std::size_t k = 0; k < role.demand.size(); k++) left[k] -= role.demand[k];
      skills |= 1u << kind;
      roles++;
    }
  return skills;
}

void RoleCoverage::put_to_work(std::vector<OrgNode>& nodes) const {
  const std::vector<std::uint32_t> reports = reports_of(nodes);
  for (std::size_t i = 0; i < nodes.size(); i++) {
    if (reports[i] > 0) nodes[i].skills = 0;
    if (reports[i] > 0 || nodes[i].skills != 0) continue;
    const std::uint32_t refused = i == 0 ? kinds_refused_by_root(profiles_.at(nodes[i].holder), rules_) : 0;
    const std::uint32_t skills = skills_for(nodes[i].holder, refused);
    nodes[i].skills = skills == 0 ? kAnything : skills;
    nodes[i].appointment = nullptr;
  }
}

std::pair<std::uint32_t, std::uint32_t> RoleCoverage::vacancies(std::vector<OrgNode> nodes,
                                                                std::uint32_t needed) const {
  put_to_work(nodes);
  if (rules_.switch_roles) permit_roles(nodes, profiles_, rules_.roles);
  std::uint32_t covered = 0;
  for (const OrgNode& node : nodes) covered |= node.skills;

  const std::vector<std::uint32_t> holders = holders_by_role(nodes, rules_);
  std::pair<std::uint32_t, std::uint32_t> vacant;
  for (std::size_t kind = 0; kind < holders.size(); kind++) {
    if (!(needed >> kind & 1)) continue;
    vacant.first += (covered >> kind & 1) == 0;
    vacant.second += std::max(holders[kind], rules_.roles[kind].fewest) - holders[kind];
  }
  return vacant;
}

}  // namespace conclave

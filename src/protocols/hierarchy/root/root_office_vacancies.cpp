// Vacant roles. If the open jobs need a role that has no holder, or fewer than `fewest`, the root designs anew,
// provided that the new design has fewer vacancies. `fallback` applies only to what is still vacant then.

#include <algorithm>

#include "protocols/hierarchy/root/root_office.hpp"

namespace conclave {

std::vector<std::uint32_t> RootOffice::holders_by_role(const std::vector<OrgNode>& nodes) const {
  std::vector<std::uint32_t> holders(rules_.roles.size());
  for (const OrgNode& node : nodes)
    for (std::size_t kind = 0; kind < holders.size(); kind++) holders[kind] += node.skills >> kind & 1;
  return holders;
}

/// Among the roles in `needed`: the number without a holder, and the holders that are missing to reach `fewest`.
std::pair<std::uint32_t, std::uint32_t> RootOffice::vacancies(std::vector<OrgNode> nodes, std::uint32_t needed) const {
  put_to_work(nodes);
  const std::vector<std::uint32_t> holders = holders_by_role(nodes);
  std::pair<std::uint32_t, std::uint32_t> vacant;
  for (std::size_t kind = 0; kind < holders.size(); kind++) {
    if (!(needed >> kind & 1)) continue;
    vacant.first += holders[kind] == 0;
    vacant.second += std::max(holders[kind], rules_.roles[kind].fewest) - holders[kind];
  }
  return vacant;
}

bool RootOffice::can_refill(AgentId root, const std::vector<OrgNode>& nodes) const {
  if (planned_ || profiles_.size() < 2) return false;
  const std::uint32_t needed = needed_kinds();
  const auto vacant = vacancies(nodes, needed);
  if (vacant.first == 0 && vacant.second == 0) return false;
  return vacancies(choose_plan(root, {}).nodes, needed) < vacant;
}

std::uint32_t RootOffice::full_roles(const std::vector<OrgNode>& nodes) const {
  const std::vector<std::uint32_t> holders = holders_by_role(nodes);
  std::uint32_t full = 0;
  for (std::size_t kind = 0; kind < holders.size(); kind++)
    if (rules_.roles[kind].most > 0 && holders[kind] >= rules_.roles[kind].most) full |= 1u << kind;
  return full;
}

}  // namespace conclave

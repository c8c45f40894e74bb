#include "protocols/hierarchy/root/role_rules.hpp"

#include <algorithm>
#include <map>

#include "protocols/hierarchy/role_switching.hpp"

namespace conclave {

void rate_workers(std::vector<OrgNode>& nodes, const Profiles& profiles, const PlanningRules& rules,
                  const PredictionFacts& facts) {
  if (rules.switch_roles) permit_roles(nodes, profiles, rules.roles);
  std::map<std::uint32_t, std::uint64_t> sharing;  // the number of workers on each machine
  for (const OrgNode& node : nodes)
    if (node.skills != 0) sharing[profiles.at(node.holder).machine.number]++;

  for (OrgNode& node : nodes) {
    const Profile& profile = profiles.at(node.holder);
    const Machine& machine = profile.machine;
    node.link = machine.link;
    if (node.skills == 0) continue;

    const std::uint64_t workers =
        machine.number == 0 ? 1 : std::max<std::uint64_t>(machine.cores, sharing[machine.number]);
    const std::uint64_t cores = machine.number == 0 ? 1 : machine.cores;
    node.speed = machine.speed == 0 ? facts.speed.flops : std::max<std::uint64_t>(1, machine.speed / workers * cores);
    node.machine = machine.number;
    node.memory = machine.memory;
    node.cores = facts.all_cores ? std::clamp(machine.cores, 1u, kCoresMax) : 1;
    if (node.cores > 1 && machine.speed > 0)  // the workers that share the machine use all of its cores
      node.speed = std::max<std::uint64_t>(1, machine.speed / (machine.number == 0 ? 1 : sharing[machine.number]));

    node.paces.clear();
    for (std::size_t kind = 0; kind < rules.roles.size(); kind++)
      node.paces.push_back(std::clamp(profile.abilities[kind + 1] * 1000 / rules.roles[kind].needs, 10u, 1000u));
    if (std::all_of(node.paces.begin(), node.paces.end(), [](std::uint32_t pace) { return pace == 1000; }))
      node.paces.clear();
  }
}

std::uint32_t kinds_with_fallback(const PlanningRules& rules, Fallback fallback) {
  std::uint32_t kinds = 0;
  for (std::size_t kind = 0; kind < rules.roles.size(); kind++)
    if (rules.fallback_of(kind) == fallback) kinds |= 1u << kind;
  return kinds;
}

std::uint32_t kinds_refused_by_root(const Profile& root, const PlanningRules& rules) {
  std::uint32_t kinds = 0;
  for (std::size_t kind = 0; kind < rules.roles.size(); kind++) {
    if (rules.fallback_of(kind) != Fallback::report) continue;
    if (root.abilities[kind + 1] == 0 || !may_hold(root, rules.roles, kind)) kinds |= 1u << kind;
  }
  return kinds;
}

std::uint32_t kinds_left_to_root(const std::vector<OrgNode>& nodes, std::uint32_t needed, const Profiles& profiles,
                                 const PlanningRules& rules) {
  for (const OrgNode& node : nodes) needed &= ~node.skills;
  std::uint32_t kinds = 0;
  for (std::size_t kind = 0; kind < rules.roles.size(); kind++)
    if ((needed >> kind & 1) && may_hold(profiles.at(nodes[0].holder), rules.roles, kind)) kinds |= 1u << kind;
  return kinds == 0 ? 0 : kinds & ~kinds_refused_by_root(profiles.at(nodes[0].holder), rules);
}

std::vector<std::uint32_t> holders_by_role(const std::vector<OrgNode>& nodes, const PlanningRules& rules) {
  std::vector<std::uint32_t> holders(rules.roles.size());
  for (const OrgNode& node : nodes)
    for (std::size_t kind = 0; kind < holders.size(); kind++) holders[kind] += assigned_roles(node) >> kind & 1;
  return holders;
}

}  // namespace conclave

#include "protocols/hierarchy/root/role_balance.hpp"

#include <algorithm>
#include <numeric>
#include <optional>

namespace conclave {

std::map<AgentId, std::uint32_t> relative_power(const Profiles& profiles, bool all_cores) {
  std::map<std::uint32_t, std::uint32_t> sharing;
  for (const auto& [agent, profile] : profiles) sharing[profile.machine.number]++;
  const auto power_of = [&](const Machine& machine) {
    const double cores = static_cast<double>(machine.cores) / (machine.number == 0 ? 1 : sharing.at(machine.number));
    return static_cast<double>(machine.speed) * (all_cores ? cores : std::min(cores, 1.0));
  };
  double strongest = 0;
  bool known = true;
  for (const auto& [agent, profile] : profiles) {
    strongest = std::max(strongest, power_of(profile.machine));
    known = known && power_of(profile.machine) > 0;
  }
  std::map<AgentId, std::uint32_t> power;
  for (const auto& [agent, profile] : profiles)
    power[agent] =
        known ? std::max(1u, static_cast<std::uint32_t>(power_of(profile.machine) / strongest * 1000)) : 1000;
  return power;
}

std::vector<std::uint32_t> balance_roles(const std::vector<RoleLoad>& roles,
                                         const std::vector<RoleCandidate>& candidates) {
  std::vector<std::pair<std::int64_t, std::uint64_t>> turn;  // choices; power, strongest first
  turn.reserve(candidates.size());
  for (const RoleCandidate& each : candidates)
    turn.emplace_back(std::ranges::count_if(each.power, [](std::uint64_t power) { return power > 0; }),
                      each.power.empty() ? 0 : ~std::ranges::max(each.power));
  std::vector<std::size_t> order(candidates.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return turn[i]; });

  std::vector<std::uint64_t> power(roles.size()), holders(roles.size());
  std::vector<std::uint32_t> held(candidates.size());
  for (const std::size_t i : order)
    for (std::uint64_t slot = 0; slot < std::min<std::uint64_t>(candidates[i].slots, roles.size()); slot++) {
      std::optional<std::size_t> best;
      std::pair<bool, double> most{};  // the role is empty; its work per power, times the candidate's power at it
      for (std::size_t role = 0; role < roles.size(); role++) {
        const auto own = static_cast<double>(candidates[i].power[role]);
        if (own == 0 || (held[i] >> role & 1) || holders[role] >= roles[role].most) continue;
        const double share = own / static_cast<double>(std::max<std::uint64_t>(1, power[role]));
        const std::pair need(holders[role] == 0, static_cast<double>(roles[role].work) * share);
        if (!best || need > most) best = role, most = need;
      }
      if (!best) break;
      held[i] |= 1u << *best;
      power[*best] += candidates[i].power[*best], holders[*best]++;
    }
  return held;
}

RoleTimes role_times(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes, std::size_t roles) {
  std::vector<double> work(roles), power(roles);
  double all_work = 0, all_power = 0;
  for (const JobTask& task : tasks)
    if (task.kind < roles) work[task.kind] += static_cast<double>(task.flops);
  for (const OrgNode& node : nodes) {
    if (node.skills == 0) continue;
    const double own = static_cast<double>(node.speed) * node.cores;
    all_power += own;
    for (std::size_t role = 0; role < roles; role++)
      if (node.skills >> role & 1) power[role] += role < node.paces.size() ? own * node.paces[role] / 1000 : own;
  }
  const auto time_for = [](double operations, double speed) {
    return Duration(static_cast<std::int64_t>(std::min(operations / speed, seconds(kLongestDuration)) * 1e9));
  };
  RoleTimes times;
  for (std::size_t role = 0; role < roles; role++) {
    if (power[role] == 0) continue;
    all_work += work[role];
    times.busiest = std::max(times.busiest, time_for(work[role], power[role]));
    times.even = time_for(all_work, all_power);
  }
  return times;
}

}  // namespace conclave

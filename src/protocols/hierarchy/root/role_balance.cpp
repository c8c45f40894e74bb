#include "protocols/hierarchy/root/role_balance.hpp"

#include <algorithm>
#include <limits>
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

namespace {

/// Orders the candidates with the fewest choices first, and among those the strongest first.
std::vector<std::size_t> order_of_candidates(const std::vector<RoleCandidate>& candidates) {
  std::vector<std::pair<std::int64_t, std::uint64_t>> turn;  // choices; power, strongest first
  turn.reserve(candidates.size());
  for (const RoleCandidate& each : candidates)
    turn.emplace_back(std::ranges::count_if(each.power, [](std::uint64_t power) { return power > 0; }),
                      each.power.empty() ? 0 : ~std::ranges::max(each.power));

  std::vector<std::size_t> order(candidates.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return turn[i]; });
  return order;
}

struct RoleSplit {
  std::vector<std::uint32_t> held;  ///< The roles of each candidate, as bits.
  // These three are indexed by role.
  std::vector<std::uint64_t> power;
  std::vector<std::uint64_t> strongest;
  std::vector<std::uint64_t> holders;

  /// Returns the time of the busiest role, in units of work per power. It is infinite if a role has no holder.
  double time(const std::vector<RoleLoad>& roles) const {
    double most = 0;
    for (std::size_t role = 0; role < roles.size(); role++) {
      if (holders[role] == 0) return std::numeric_limits<double>::infinity();
      most = std::max({most, static_cast<double>(roles[role].work) / static_cast<double>(power[role]),
                       static_cast<double>(roles[role].longest) / static_cast<double>(strongest[role])});
    }
    return most;
  }
};

/// Each candidate takes the roles with the highest `need(split, role, its power at that role, candidates after it)`.
template <class Need>
RoleSplit split_greedily(const std::vector<RoleLoad>& roles, const std::vector<RoleCandidate>& candidates,
                         const Need& need_of) {
  const std::vector<std::uint64_t> zeros(roles.size());
  RoleSplit split{std::vector<std::uint32_t>(candidates.size()), zeros, zeros, zeros};
  std::size_t later = candidates.size();
  for (const std::size_t i : order_of_candidates(candidates)) {
    later--;
    for (std::uint64_t slot = 0; slot < std::min<std::uint64_t>(candidates[i].slots, roles.size()); slot++) {
      std::optional<std::size_t> best;
      std::pair<bool, double> most{};
      for (std::size_t role = 0; role < roles.size(); role++) {
        const auto own = static_cast<double>(candidates[i].power[role]);
        if (own == 0 || (split.held[i] >> role & 1) || split.holders[role] >= roles[role].most) continue;
        const std::pair<bool, double> need = need_of(split, role, own, later);
        if (!best || need > most) {
          best = role;
          most = need;
        }
      }
      if (!best) break;

      split.held[i] |= 1u << *best;
      split.power[*best] += candidates[i].power[*best];
      split.holders[*best]++;
      split.strongest[*best] = std::max(split.strongest[*best], candidates[i].power[*best]);
    }
  }
  return split;
}

}  // namespace

std::vector<std::uint32_t> balance_roles(const std::vector<RoleLoad>& roles,
                                         const std::vector<RoleCandidate>& candidates) {
  constexpr double kClearlyLess = 0.9;  // the times ignore dependencies, so a small gain may be none
  double work = 0, power = 0;
  for (const RoleLoad& role : roles) work += static_cast<double>(role.work);
  for (const RoleCandidate& each : candidates)
    power += each.power.empty() ? 0 : static_cast<double>(std::ranges::max(each.power));

  const auto by_load = [&](const RoleSplit& split, std::size_t role, double own, std::size_t) {
    const double share = own / static_cast<double>(std::max<std::uint64_t>(1, split.power[role]));
    return std::pair(split.holders[role] == 0, static_cast<double>(roles[role].work) * share);
  };
  const auto by_deficit = [&](const RoleSplit& split, std::size_t role, double, std::size_t later) {
    const auto empty = static_cast<std::size_t>(std::ranges::count(split.holders, std::uint64_t{0}));
    const double due = power * static_cast<double>(roles[role].work) / std::max(work, 1.0);
    return std::pair(split.holders[role] == 0 && later < empty, due - static_cast<double>(split.power[role]));
  };

  const RoleSplit first = split_greedily(roles, candidates, by_load);
  const RoleSplit second = split_greedily(roles, candidates, by_deficit);
  return second.time(roles) < kClearlyLess * first.time(roles) ? second.held : first.held;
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

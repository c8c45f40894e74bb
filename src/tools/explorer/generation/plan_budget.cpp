#include "tools/explorer/generation/plan_budget.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <numeric>
#include <utility>
#include <vector>

#include "core/groups/group_stake.hpp"
#include "core/member_plan.hpp"

namespace conclave {

bool PlanBudget::tolerates(AgentSet agents, std::uint32_t any) const {
  return std::ranges::all_of(group.plan->configurations(), [&](const PlannedConfiguration& each) {
    std::uint64_t known = 0;
    std::vector<std::uint64_t> others;
    for (const AgentId id : group.agents) {
      const std::uint64_t weight = each.stake.weight(group.agents.rank(id));
      if (((faulty | agents) & only(id)) != 0) {
        known += weight;
      } else {
        others.push_back(weight);
      }
    }

    std::ranges::sort(others, std::greater());
    others.resize(std::min(others.size(), std::size_t{unknown} + any));
    return std::accumulate(others.begin(), others.end(), known) <= group.plan->tolerated(each.stake);
  });
}

std::uint32_t PlanBudget::most_of(AgentSet candidates) const {
  std::vector<std::pair<double, AgentId>> by_share;
  for (const AgentId id : group.agents) {
    double share = 0;
    for (const PlannedConfiguration& each : group.plan->configurations())
      share += static_cast<double>(each.stake.weight(group.agents.rank(id))) / static_cast<double>(each.stake.total());
    if ((candidates & only(id)) != 0) by_share.emplace_back(share, id);
  }
  std::ranges::sort(by_share);

  AgentSet chosen = 0;
  for (const auto& [share, id] : by_share)
    if (tolerates(chosen | only(id))) chosen |= only(id);
  return static_cast<std::uint32_t>(std::popcount(chosen));
}

AgentSet PlanBudget::awaited() const {
  if (!tolerates_only_crashes(group)) return 0;
  const MemberPlan& plan = *group.plan;
  AgentSet newcomers = 0;
  for (PlanStage stage = 2; stage <= plan.last_stage(); stage += 2)
    for (std::uint32_t rank = 0; rank < group.agents.count; rank++)
      if (plan.is_member(rank, stage) && !plan.is_member(rank, stage - 2)) newcomers |= only(group.agents[rank]);
  return newcomers;
}

}  // namespace conclave

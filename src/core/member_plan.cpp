#include "core/member_plan.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

MemberPlan::MemberPlan(std::vector<PlannedConfiguration> configurations, bool majorities)
    : configurations_(std::move(configurations)), majorities_(majorities) {}

bool MemberPlan::is_member(std::uint32_t rank, PlanStage stage) const {
  return std::ranges::any_of(of(stage), [&](const PlannedConfiguration& each) { return each.stake.weight(rank) > 0; });
}

bool MemberPlan::is_quorum(std::span<const std::uint64_t> voters, PlanStage stage) const {
  return std::ranges::all_of(
      of(stage), [&](const PlannedConfiguration& each) { return each.stake.weight_of(voters) >= quorum(each.stake); });
}

bool MemberPlan::tolerates(std::span<const std::uint64_t> faulty) const {
  return std::ranges::all_of(configurations_, [&](const PlannedConfiguration& each) {
    return each.stake.weight_of(faulty) <= tolerated(each.stake);
  });
}

bool MemberPlan::has_witness(std::span<const std::uint64_t> voters) const {
  return std::ranges::any_of(configurations_, [&](const PlannedConfiguration& each) {
    return each.stake.weight_of(voters) >= each.stake.witness();
  });
}

PlanStage MemberPlan::due_at(Time now) const {
  PlanStage stage = 0;
  while (stage < last_stage() && due(stage + 2) <= now) stage += 2;
  return stage;
}

}  // namespace conclave

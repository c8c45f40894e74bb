#include "core/faults/standings.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/component.hpp"

namespace conclave {

Standing standing_under(std::string_view behaviour) {
  const ComponentInfo* info = find_component(BehaviourKind::kName, behaviour);
  if (info && info->benign) return Standing::cooperative;
  if (!info || !info->traits.fault.only_omits) return Standing::byzantine;
  return info->traits.fault.link_rule.empty() ? Standing::withholding : Standing::cooperative;
}

void Standings::plan(AgentId id, Standing standing, Time from) {
  CONCLAVE_ASSERT(id != kNobody);
  if (standing == Standing::cooperative || from >= since(id, standing)) return;
  if (index(id) >= starts_.size()) starts_.resize(index(id) + 1, {kNever, kNever, kNever});
  excused_until_.resize(starts_.size(), kStartOfRun);
  auto& starts = starts_[index(id)];
  for (std::size_t i = 0; i < static_cast<std::size_t>(standing); i++) starts[i] = std::min(starts[i], from);
  CONCLAVE_ASSERT(std::ranges::is_sorted(starts));
  if (standing == Standing::byzantine) next_byzantine_ = std::min(next_byzantine_, from);
}

void Standings::extend_excuse(AgentId id, Time last) {
  CONCLAVE_ASSERT(since(id, Standing::excused) <= last);
  excused_until_.at(index(id)) = std::max(excused_until_.at(index(id)), last);
}

std::vector<AgentId> Standings::advance(Time now) {
  now_ = std::max(now_, now);
  std::vector<AgentId> byzantine;
  if (now_ < next_byzantine_) return byzantine;
  next_byzantine_ = kNever;
  for (std::size_t i = 0; i < starts_.size(); i++) {
    if (at(agent(i), now_) == Standing::byzantine)
      byzantine.push_back(agent(i));
    else
      next_byzantine_ = std::min(next_byzantine_, starts_[i].back());
  }
  return byzantine;
}

}  // namespace conclave

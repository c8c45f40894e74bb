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
  plan_period(id, standing, {from, standing >= Standing::withholding ? kNever : from});
}

void Standings::plan_period(AgentId id, Standing standing, TimeWindow period) {
  CONCLAVE_ASSERT(id != kNobody);
  if (standing == Standing::cooperative || period.from == kNever) return;
  if (index(id) >= starts_.size()) starts_.resize(index(id) + 1, {kNever, kNever, kNever});
  excuses_.resize(starts_.size());

  if (standing == Standing::byzantine) {
    if (period.from >= since(id, standing)) return;
    period.until = kNever;
    next_byzantine_ = std::min(next_byzantine_, period.from);
  }

  auto& starts = starts_[index(id)];
  for (std::size_t i = 0; i < static_cast<std::size_t>(standing); i++) starts[i] = std::min(starts[i], period.from);
  CONCLAVE_ASSERT(std::ranges::is_sorted(starts));
  if (period.until <= period.from) return;

  // The new period absorbs those that it touches, so repeated reports of one fault need no more memory.
  std::vector<ExcusedPeriod>& excuses = excuses_[index(id)];
  const auto touches = [&](const ExcusedPeriod& other) {
    return other.standing == standing && other.period.from <= period.until && period.from <= other.period.until;
  };
  for (const ExcusedPeriod& other : excuses)
    if (touches(other)) period = {std::min(period.from, other.period.from), std::max(period.until, other.period.until)};
  std::erase_if(excuses, touches);
  excuses.push_back({standing, period});
}

void Standings::extend_excuse(AgentId id, Time last) {
  CONCLAVE_ASSERT(since(id, Standing::excused) <= last);
  plan_period(id, Standing::excused, {since(id, Standing::excused), last == kNever ? kNever : last + Duration(1)});
}

void Standings::declare_retries(AgentRange agents) {
  retries_.resize(std::max<std::size_t>(retries_.size(), index(agents.first) + agents.count));
  for (const AgentId id : agents) retries_[index(id)] = true;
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

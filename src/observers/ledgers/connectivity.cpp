#include "observers/ledgers/connectivity.hpp"

#include <algorithm>
#include <set>

#include "core/stake.hpp"

namespace conclave {

bool Connectivity::is_isolated(AgentId id, TimeWindow during) const {
  return std::ranges::any_of(faults_.impairments(id), [&](const Impairment& one) {
    return one.kind == BenignFault::isolation && one.window.overlaps(during);
  });
}

std::uint32_t Connectivity::side(AgentId id) const {
  if (is_isolated(id, {})) return ~index(id);
  return schedule_ ? schedule_->side(id) : 0;
}

bool Connectivity::separates(AgentId one, AgentId other, TimeWindow during) const {
  if (one == other || one == kNobody || other == kNobody) return false;
  if (is_isolated(one, during) || is_isolated(other, during)) return true;
  return schedule_ && (schedule_->cut(one, other, during) || schedule_->cut(other, one, during));
}

bool Connectivity::separates_any(AgentId one, AgentRange others, TimeWindow during) const {
  return std::any_of(others.begin(), others.end(), [&](AgentId other) { return separates(one, other, during); });
}

bool Connectivity::divides(AgentRange group, TimeWindow during) const {
  std::set<std::uint32_t> sides;
  return std::any_of(group.begin(), group.end(),
                     [&](AgentId id) { return sides.insert(side(id)).second && separates_any(id, group, during); });
}

std::uint64_t Connectivity::most_reachable(AgentRange group, const Stake& stake, Time end) const {
  const TimeWindow last = instant_before(end);
  std::set<std::uint32_t> sides;
  std::uint64_t most = 0;
  for (const AgentId id : group) {
    if (faults_.was_down(id, last) || !sides.insert(side(id)).second) continue;
    std::uint64_t weight = 0;
    for (const AgentId other : group)
      if (!faults_.was_down(other, last) && !separates(id, other, last)) weight += stake.weight(group.rank(other));
    most = std::max(most, weight);
  }
  return most;
}

}  // namespace conclave

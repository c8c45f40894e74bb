#include "simulator/engine/agents/leader_history.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

LeaderHistory::LeaderHistory(LeaderRule rule, std::vector<Time> times, Duration lookahead)
    : rule_(std::move(rule)), times_(std::move(times)), lookahead_(lookahead) {
  CONCLAVE_ASSERT(std::ranges::is_sorted(times_) && lookahead >= Duration::zero());
}

void LeaderHistory::note_effect(AgentId member, Time now, const Effect& effect) {
  const std::optional<LeaderSign> sign = rule_.sign_in(member, effect);
  if (!sign) return;

  const auto first = static_cast<std::size_t>(std::ranges::upper_bound(times_, now + lookahead_) - times_.begin());
  while (best_.size() <= first) best_.push_back(best_.back());

  for (std::size_t i = first; i < best_.size(); i++)
    if (sign->outranks(best_[i])) best_[i] = sign;
}

AgentId LeaderHistory::leader_at(Time at) const {
  const auto position = static_cast<std::size_t>(std::ranges::lower_bound(times_, at) - times_.begin());
  CONCLAVE_ASSERT(position < times_.size() && times_[position] == at);

  return rule_.leader(best_[std::min(position, best_.size() - 1)]);
}

}  // namespace conclave

#include "simulator/engine/agents/leader_choice.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

LeaderChoice::LeaderChoice(LeaderRule rule, Time at, Duration lookahead)
    : rule_(std::move(rule)), at_(at), observed_until_(at - lookahead), latest_(rule_.group().count) {
  CONCLAVE_ASSERT(lookahead >= Duration::zero());
}

void LeaderChoice::note_sent(AgentId sender, Time now, const Meaning& meaning) {
  CONCLAVE_ASSERT(rule_.group().contains(sender));
  if (now >= observed_until_) return;

  std::optional<LeaderRule::Progress>& latest = latest_[rule_.group().rank(sender)];
  latest = std::max(latest, rule_.progress_of(meaning));
}

bool LeaderChoice::bypasses(const View& view) const {
  if (view.now < at_) return false;
  std::call_once(chosen_, [this] { leader_ = choose(); });
  return view.self != leader_;
}

AgentId LeaderChoice::choose() const {
  const auto furthest = std::max_element(latest_.begin(), latest_.end());
  if (!*furthest) return kNobody;
  return rule_.leader(**furthest, rule_.group()[static_cast<std::size_t>(furthest - latest_.begin())]);
}

}  // namespace conclave

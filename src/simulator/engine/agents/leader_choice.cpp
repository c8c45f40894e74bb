#include "simulator/engine/agents/leader_choice.hpp"

#include "core/assert.hpp"

namespace conclave {

LeaderChoice::LeaderChoice(LeaderRule rule, Time at, Duration lookahead)
    : rule_(std::move(rule)), at_(at), observed_until_(at - lookahead), best_(rule_.group().count) {
  CONCLAVE_ASSERT(lookahead >= Duration::zero());
}

void LeaderChoice::note_effect(AgentId member, Time now, const Effect& effect) {
  CONCLAVE_ASSERT(rule_.group().contains(member));
  if (now >= observed_until_) {
    if (!has_later_sign_ && rule_.sign_in(member, effect)) has_later_sign_ = true;
    return;
  }

  const std::optional<LeaderSign> sign = rule_.sign_in(member, effect);
  std::optional<LeaderSign>& best = best_[rule_.group().rank(member)];
  if (sign && sign->outranks(best)) best = sign;
}

bool LeaderChoice::bypasses(const View& view) const {
  if (view.now < at_) return false;
  std::call_once(chosen_, [this] { leader_ = choose(); });
  return view.self != leader_;
}

AgentId LeaderChoice::choose() const {
  std::optional<LeaderSign> best;
  for (const std::optional<LeaderSign>& sign : best_)
    if (sign && sign->outranks(best)) best = sign;
  return rule_.leader(best);
}

}  // namespace conclave

#include "protocols/models/caller/call_router.hpp"

#include <algorithm>

namespace conclave {

CallRouter::CallRouter(const CallerOptions& options, const Deployment& deployment)
    : balance_(options.balance),
      cooldown_(options.cooldown),
      cooldown_after_(options.cooldown_after),
      pace_(options.pace) {
  for (const FallbackOptions& choice : options.choices()) add(choice, deployment);
}

std::uint32_t CallRouter::add(const FallbackOptions& choice, const Deployment& deployment) {
  const Group& group = *deployment.roster.find(choice.provider.value_or(""));
  const auto known =
      std::ranges::find_if(choices_, [&](const Choice& other) { return other.group.first == group.agents.first; });
  auto offer = known != choices_.end() ? known->offer
                                       : std::make_shared<const ProviderOptions>(
                                             provider_options(deployment.estimate, group).value_or(ProviderOptions{}));

  // By rank, callers that do not divide evenly would overload some providers while others have room.
  const AgentRange callers = deployment.group.agents;
  const bool in_turn = balance_ == ProviderBalance::round_robin ||
                       (balance_ == ProviderBalance::automatic && callers.count % group.agents.count != 0);

  const ModelOptions* model = offer->find(choice.model.value_or(""));
  choices_.push_back({.group = group.agents,
                      .offer = std::move(offer),
                      .model = model,
                      .next = callers.rank(deployment.self) % group.agents.count,
                      .rotates = in_turn && group.agents.count > 1});
  return static_cast<std::uint32_t>(choices_.size() - 1);
}

std::optional<AgentId> CallRouter::sole_provider() const {
  const AgentId first = choices_.front().group.first;
  const auto is_first = [first](const Choice& each) { return each.group.first == first && each.group.count == 1; };
  return std::ranges::all_of(choices_, is_first) ? std::optional(first) : std::nullopt;
}

bool CallRouter::is_cooling(AgentId provider, const std::string& model, Time now) const {
  if (failing_.empty()) return false;
  const auto health = failing_.find({provider, model});
  return health != failing_.end() && now < health->second.avoided_until;
}

std::optional<std::uint32_t> CallRouter::first_ready(std::uint32_t number, std::uint32_t start,
                                                     const std::string& model, Time now) const {
  const AgentRange group = choices_[number].group;
  for (std::uint32_t i = 0; i < (rotates(number) ? group.count : 1); i++)
    if (const std::uint32_t rank = (start + i) % group.count; !is_cooling(group[rank], model, now)) return rank;
  return std::nullopt;
}

bool CallRouter::avoids(std::uint32_t number, const std::string& model, Time now) const {
  return !failing_.empty() && !first_ready(number, choices_[number].next, model, now);
}

AgentId CallRouter::select(std::uint32_t number, const std::string& model, AgentId preferred, AgentId failed,
                           Time now) {
  Choice& chosen = choices_[number];
  const AgentRange group = chosen.group;
  if (!rotates(number)) return group[chosen.next];
  const bool retries = group.contains(failed);
  if (!retries && group.contains(preferred) && !is_cooling(preferred, model, now)) return preferred;

  const std::uint32_t start = retries ? (group.rank(failed) + 1) % group.count : chosen.next;
  const std::uint32_t rank = first_ready(number, start, model, now).value_or(start);
  if (!retries) chosen.next = (rank + 1) % group.count;
  return group[rank];
}

void CallRouter::note_reply(AgentId provider, const std::string& model) {
  if (failing_.empty()) return;
  // A call that was admitted before a cooldown does not end it.
  if (const auto health = failing_.find({provider, model}); health != failing_.end()) health->second.failures = 0;
}

/// The count of failures outlasts a cooldown. So until a call succeeds, one more failure begins the next cooldown.
bool CallRouter::note_failure(AgentId provider, const std::string& model, Time now) {
  if (!cooldown_) return false;
  Health& health = failing_[{provider, model}];
  health.failures = std::min(health.failures + 1, cooldown_after_);
  if (health.failures < cooldown_after_ || now < health.avoided_until) return false;
  health.avoided_until = now + *cooldown_;
  return true;
}

/// Each call is followed by a gap of `per` times the largest share that it takes of any rate. That share includes
/// cached tokens, and `max_tokens` if that is larger.
Time CallRouter::reserve(AgentId provider, const CallUsage& usage, Time now) {
  if (!pace_.has_rate() || !choices_.front().group.contains(provider)) return now;

  __extension__ using Wide = unsigned __int128;
  const PerRateLimit<std::uint64_t> amounts = ModelLimits().amounts(usage);
  Wide gap_ns = 0;
  for (std::size_t i = 0; i < amounts.size(); i++)
    if (const std::optional<std::uint64_t> rate = pace_.rates()[i])
      gap_ns = std::max(gap_ns, (Wide{amounts[i]} * static_cast<std::uint64_t>(pace_.per.count()) + *rate - 1) / *rate);
  const Duration gap(static_cast<std::int64_t>(std::min(gap_ns, static_cast<Wide>(kLongestDuration.count()))));

  Time& free_at = free_at_[provider];
  const Time start = std::max(now, free_at);
  free_at = now + std::min(start - now + gap, kLongestDuration);
  return start;
}

}  // namespace conclave

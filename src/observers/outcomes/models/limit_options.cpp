#include "observers/outcomes/models/limit_options.hpp"

#include "core/groups/group_stack.hpp"
#include "words/models/events.hpp"

namespace conclave {

RateLimitOptions::RateLimitOptions(const RunFacts& facts) : roster_(facts.roster), providers_(facts) {
  for (const Group& group : roster_.groups()) {
    const Value* options = facts.estimate.options(group.name, group.protocol);
    const Value* caller = options && options->is_map() ? options->find("caller") : nullptr;
    const std::optional<std::string> balance = option_in<std::string>(caller, "balance");

    for (const ProviderGroups::Entry& provider : providers_.all()) {
      const AgentRange agents = provider.group->agents;
      const bool is_uneven = group.agents.count % agents.count != 0;
      const bool in_turn = balance == "round_robin" || (balance == "automatic" && is_uneven);
      if (in_turn && agents.count > 1) rotating_.emplace(group.agents.first, agents.first);
    }
  }
}

void RateLimitOptions::observe(const Event& event) {
  const auto* refused = event.record->as<CallRefused>();
  const ProviderGroups::Entry* provider = refused ? providers_.of(event.agent) : nullptr;
  if (!provider || index(refused->caller) >= roster_.size()) return;

  const CallResult reason = call_result_named(refused->reason);
  if (!provider->options.retry_after) without_retry_time_.insert(reason);
  if (rotating_.contains({roster_.group_of(refused->caller).agents.first, provider->group->agents.first}))
    with_ignored_retry_time_.insert(reason);
  const ModelOptions* model = provider->options.find(refused->model);
  if (provider->options.limits.count_refused || (model && model->limits.count_refused)) refusals_counted_ = true;
}

CauseOptions RateLimitOptions::of(CallResult reason) const {
  if (!is_rate_limit(reason) || reason == CallResult::concurrency) return {};

  CauseOptions options;
  if (refusals_counted_ && reason == CallResult::requests) options.emplace_back("count_refused");
  const bool is_ignored = with_ignored_retry_time_.contains(reason);
  if (is_ignored) options.insert(options.end(), {"balance", "backoff"});
  options.emplace_back("retries");
  if (!is_ignored && without_retry_time_.contains(reason)) options.emplace_back("retry_after");
  options.emplace_back("pace");
  return options;
}

}  // namespace conclave

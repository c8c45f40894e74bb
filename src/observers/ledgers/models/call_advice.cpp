// Notes about defaults of callers that have kept a provider's option from acting.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/groups/group_stack.hpp"
#include "core/reporting.hpp"
#include "observers/ledgers/models/providers.hpp"
#include "words/models/events.hpp"

namespace conclave {
namespace {

/// The longest period of its rate limits.
Duration longest_limit_period(const ProviderOptions& provider) {
  Duration longest = provider.limits.has_rate() ? provider.limits.per : Duration();
  for (const ModelOptions& model : provider.models)
    if (model.limits.has_rate()) longest = std::max(longest, model.limits.per);
  return longest;
}

class CallAdvice final : public WarningSource {
 public:
  bool reads_record(const RecordType& kind) const override { return is_kind_among<CallRefused>(kind); }

  void observe(const Event& event) override {
    const auto* refused = event.record->as<CallRefused>();
    if (!refused) return;
    const CallResult reason = call_result_named(refused->reason);
    if (is_rate_limit(reason) && reason != CallResult::concurrency) limited_.emplace(refused->caller, event.agent);
  }

  Advisories advisories(const RunFacts& facts) const override {
    Advisories found;
    const ProviderGroups providers(facts);

    std::set<const Group*> noted;
    for (const auto& [caller, provider] : limited_) {
      const ProviderGroups::Entry* offer = providers.of(provider);
      if (!offer || !offer->options.retry_after || index(caller) >= facts.roster.size()) continue;
      const Group& group = facts.roster.group_of(caller);
      if (!noted.contains(&group) && note_ignored_times(group, *offer, facts, found)) noted.insert(&group);
    }
    return found;
  }

 private:
  static bool note_ignored_times(const Group& callers, const ProviderGroups::Entry& provider, const RunFacts& facts,
                                 Advisories& found) {
    const Value* options = facts.estimate.options(callers.name, callers.protocol);
    const Value* caller = options && options->is_map() ? options->find("caller") : nullptr;
    const std::optional<Duration> cap = option_in<Duration>(caller, "retry_after_cap");
    const Duration period = longest_limit_period(provider.options);
    if (!cap || *cap >= period || option_in<std::uint32_t>(caller, "retries") == 0U) return false;

    const std::string path = fmt::format("agents.{}.{}.caller.retry_after_cap", callers.name, callers.protocol);
    found.note("option_advice",
               fmt::format("`{}` is {}, so longer retry times are ignored, and `{}` has a limit per {}", path,
                           text(*cap), provider.group->name, text(period)),
               {{"option", path}});
    return true;
  }

  std::set<std::pair<AgentId, AgentId>> limited_;  ///< The callers, each with a provider whose rate limits refused it.
};

const bool registered = add_warning_source<CallAdvice>("calls to models", "models");

}  // namespace
}  // namespace conclave

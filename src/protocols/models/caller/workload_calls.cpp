#include "protocols/models/caller/workload_calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/roster.hpp"
#include "core/text/join_text.hpp"
#include "core/work/offered_tokens.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

ReplayedTokens::ReplayedTokens(const Deployment& deployment)
    : tokens_(offered_tokens(deployment.estimate, deployment.group.agents, deployment.self)) {}

std::optional<TokenUsage> ReplayedTokens::of_request(std::uint64_t number) const {
  if (number - 1 >= tokens_.size()) return std::nullopt;
  const RecordedTokens& tokens = tokens_[number - 1];
  return TokenUsage{.input = tokens.input, .cached = tokens.cached, .output = tokens.output};
}

CallPlan with_tokens(CallPlan plan, const std::optional<TokenUsage>& replayed) {
  if (!replayed) return plan;
  plan.input_tokens = TokenCount::fixed(replayed->input);
  plan.output_tokens = TokenCount::fixed(replayed->output);
  plan.cached_tokens = std::max(plan.cached_tokens, replayed->cached);
  return plan;
}

void check_workload_calls(const CallerOptions& caller, const CallPlan& calls, const Deployment& deployment,
                          const Value& written, Diagnostics& diagnostics) {
  caller.check(deployment, written, "caller", diagnostics);
  check_workload_plan(caller, calls, deployment, written, diagnostics);
}

void check_workload_plan(const CallerOptions& caller, const CallPlan& calls, const Deployment& deployment,
                         const Value& written, Diagnostics& diagnostics) {
  const Value* given = written.is_map() ? written.find("calls") : nullptr;
  CallPlan plan = calls;
  if (deployment.estimate.options(deployment.group.name, "workload.tokens") || !ReplayedTokens(deployment).empty())
    plan.input_tokens = plan.output_tokens = TokenCount::fixed(kCallTokensMax);
  caller.check_plan(plan, deployment, given ? given->at : written.at, diagnostics);
}

void derive_workload_calls(const Deployment& deployment, Derivation& derivation) {
  if (ReplayedTokens(deployment).empty()) return;
  for (const std::string_view option : {"calls.input_tokens", "calls.output_tokens"})
    if (derivation.given(option))
      derivation.no_effect(option, "has no effect, because the workload replays token counts");
}

void note_replayed_models(const CallerOptions& caller, const Deployment& deployment, Derivation& derivation) {
  constexpr std::size_t kListedMax = 8;
  const Group* provider = deployment.roster.find(caller.provider);
  const std::optional<ProviderOptions> offer =
      provider ? provider_options(deployment.estimate, *provider) : std::nullopt;
  const ModelOptions* usual = offer ? offer->find(caller.model.value_or("")) : nullptr;
  if (!offer || !usual) return;

  std::set<std::string_view> replaced;
  std::uint64_t rows = 0;
  for (const AgentId agent : deployment.group.agents) {
    for (const RecordedTokens& row : offered_tokens(deployment.estimate, deployment.group.agents, agent)) {
      if (row.model.empty() || row.model == usual->name || (!caller.model && offer->find(row.model))) continue;
      rows++;
      if (replaced.size() < kListedMax) replaced.insert(row.model);
    }
  }

  if (rows > 0)
    derivation.note("caller",
                    fmt::format("calls `{}` for {} replayed rows that name `{}`, because {}", usual->name, rows,
                                join_text(std::vector<std::string>(replaced.begin(), replaced.end()), "`, `"),
                                caller.model ? "it has a `model`" : "the provider has no such model"));
}

}  // namespace conclave

#include "protocols/models/caller/caller_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {
namespace {

/// The place of a key, or that of the map if the user did not write the key.
const Value& written_or_map(const Value& map, std::string_view key) {
  const Value* value = map.is_map() ? map.find(key) : nullptr;
  return value ? *value : map;
}

std::optional<ProviderOptions> options_of_provider(std::string_view name, const Deployment& deployment) {
  const Group* group = deployment.roster.find(name);
  return group ? provider_options(deployment.estimate, *group) : std::nullopt;
}

/// The layers of a group that put messages into envelopes.
struct EnvelopeLayers {
  std::vector<std::string_view> names;
  std::multiset<std::string_view> envelopes;

  EnvelopeLayers(const Group& group, const NetworkEstimate& estimate) {
    for (const ComponentInfo* layer : stack_layers(estimate, group)) {
      if (layer->traits.stack.envelope.empty()) continue;
      names.push_back(layer->name);
      envelopes.insert(layer->traits.stack.envelope);
    }
  }
};

void check_provider(const std::string& name, const Deployment& deployment, Location at, Diagnostics& diagnostics) {
  const Group* group = deployment.roster.find(name);
  if (!group || group->protocol != ProtocolCatalog::built_in_name(kModelProvider)) {
    std::vector<std::string> providers;
    for (const Group& known : deployment.roster.groups())
      if (known.protocol == ProtocolCatalog::built_in_name(kModelProvider)) providers.push_back(known.name);
    return diagnostics.error(
        at,
        group ? fmt::format("the group `{}` runs `{}`, which serves no models", name, group->protocol)
              : fmt::format("there is no provider `{}`", name),
        providers.empty() ? fmt::format("add a group with `stack: [{}]`", kModelProvider)
                          : suggestion(name, providers));
  }

  check_same_layers(deployment, *group, at, diagnostics);
}

void check_model_at(const std::string& provider, std::string_view model, const Deployment& deployment, Location at,
                    Diagnostics& diagnostics) {
  const std::optional<ProviderOptions> offer = options_of_provider(provider, deployment);
  if (!offer || offer->models.empty() || offer->find(model)) return;
  std::vector<std::string> names;
  for (const ModelOptions& known : offer->models) names.push_back(known.name);
  diagnostics.error(at, fmt::format("`{}` has no model `{}`", provider, model), suggestion(model, names));
}

void check_prices(const CallerOptions& caller, const Deployment& deployment, Location at, Diagnostics& diagnostics) {
  for (const FallbackOptions& choice : caller.choices()) {
    const std::optional<ProviderOptions> offer = options_of_provider(*choice.provider, deployment);
    const ModelOptions* model = offer ? offer->find(*choice.model) : nullptr;
    if (model && !model->prices)
      diagnostics.error(at, fmt::format("`budget` needs prices, but the model `{}` has none", model->name),
                        "add `prices: { input: ..., output: ... }` to the model; a free model has the prices 0");
  }
}

}  // namespace

void check_same_layers(const Deployment& deployment, const Group& peers, Location at, Diagnostics& diagnostics) {
  // The checkers would take the decisions of that layer for those of the replicas.
  const std::string_view agreed = LayerCatalog::built_in_name("atomic_broadcast");
  const bool are_replicas = traits_of(ProtocolKind::kName, peers.protocol).replica.executes_requests;
  for (const Group* group : {&deployment.group, &peers})
    if (are_replicas && deployment.estimate.options(group->name, agreed))
      return diagnostics.error(
          at,
          fmt::format("`{}` cannot send requests to `{}`, because `{}` in `{}` runs a second consensus",
                      deployment.group.name, peers.name, agreed, group->name),
          fmt::format("remove `{}` from that stack", agreed));

  const EnvelopeLayers own(deployment.group, deployment.estimate), theirs(peers, deployment.estimate);
  if (own.envelopes != theirs.envelopes)
    diagnostics.error(
        at,
        fmt::format("`{}` has the layers [{}], so it cannot exchange calls with `{}`, which has [{}]",
                    deployment.group.name, join_text(own.names, ", "), peers.name, join_text(theirs.names, ", ")),
        "expected the same delivery layers in both stacks");
}

const ParamTable& FallbackOptions::params() {
  static const auto table =
      Params<FallbackOptions>()
          .add("provider", &FallbackOptions::provider, "name of its group; by default the caller's `provider`")
          .add("model", &FallbackOptions::model, "by default the provider's first model");
  return table;
}

const ParamTable& CallerOptions::params() {
  static const auto table =
      Params<CallerOptions>()
          .add("provider", &CallerOptions::provider, "name of a group with `model_provider`")
          .add("balance", &CallerOptions::balance,
               "among the n agents of a group of providers, such as API keys: with `by_rank` the caller with rank i "
               "uses number i mod n, and with `round_robin` all in turn; `automatic` is `by_rank` if the size of the "
               "caller's group is a multiple of n, and else `round_robin`")
          .add("model", &CallerOptions::model, "by default the provider's first model")
          .add("fallbacks", &CallerOptions::fallbacks,
               "providers and models that are tried in this order when a call has failed after its retries")
          .add("retries", &CallerOptions::retries, "further attempts at each provider after a refusal or a timeout",
               {.most = 1'000'000})
          .add("backoff", &CallerOptions::backoff, "wait before the first retry; it doubles for each further one",
               {.least = Duration(1)})
          .only_if("retries exceeds 0")
          .add("backoff_cap", &CallerOptions::backoff_cap, "longest backoff; the default is raised to `backoff`",
               {.least = Duration(1)})
          .only_if("retries exceeds 0")
          .add("jitter", &CallerOptions::jitter, "largest share by which a backoff is randomly shortened")
          .only_if("retries exceeds 0")
          .add("retry_after_cap", &CallerOptions::retry_after_cap,
               "longest retry time in a refusal that replaces the backoff")
          .only_if("retries exceeds 0 and model_provider.retry_after is true")
          .add("timeout", &CallerOptions::timeout, "time without a reply after which a call is abandoned",
               {.least = Duration(1)})
          .add("pace", &CallerOptions::pace,
               "rates to which the caller keeps at each agent of `provider`, by spacing its calls evenly")
          .add("cooldown", &CallerOptions::cooldown,
               "time for which a failing model of a provider is avoided, if another provider or a fallback is not",
               {.least = Duration(1)})
          .add("cooldown_after", &CallerOptions::cooldown_after,
               "consecutive rate limits, errors or timeouts after which it is avoided", {.least = 1})
          .only_if("cooldown is given")
          .add("budget", &CallerOptions::budget, "most that all calls of one agent may cost");
  return table;
}

std::optional<CallerOptions> ParamType<CallerOptions>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.kind == Value::Kind::null) {
    params_detail::wrong_type(value, "a map of options", diagnostics);
    return std::nullopt;
  }
  CallerOptions options;
  CallerOptions::params().read(value, &options, diagnostics);
  if (value.is_map() && !value.find("backoff_cap"))
    options.backoff_cap = std::max(options.backoff_cap, options.backoff);
  return options;
}

CallerOptions CallerOptions::with_first(const FallbackOptions& choice) const {
  CallerOptions changed = *this;
  for (FallbackOptions& fallback : changed.fallbacks) fallback.provider = fallback.provider.value_or(provider);
  changed.provider = choice.provider.value_or(provider);
  changed.model = choice.model;
  return changed;
}

void CallerOptions::check_choice(const FallbackOptions& choice, const Deployment& deployment, const Value& written,
                                 Diagnostics& diagnostics) const {
  if (choice.provider)
    check_provider(*choice.provider, deployment, written_or_map(written, "provider").at, diagnostics);
  const CallerOptions alone{.provider = choice.provider.value_or(provider), .model = choice.model};
  alone.check_model(choice.model.value_or(""), deployment, written_or_map(written, "model").at, diagnostics);
  if (budget) check_prices(alone, deployment, written.at, diagnostics);
}

std::vector<FallbackOptions> CallerOptions::choices() const {
  std::vector<FallbackOptions> all{{provider, model.value_or("")}};
  for (const FallbackOptions& fallback : fallbacks)
    all.push_back({fallback.provider.value_or(provider), fallback.model.value_or("")});
  return all;
}

void CallerOptions::check(const Deployment& deployment, const Value& written, std::string_view key,
                          Diagnostics& diagnostics) const {
  const Value& section = written_or_map(written, key);
  const Value& list = written_or_map(section, "fallbacks");
  const std::vector<FallbackOptions> all = choices();
  for (std::size_t i = 0; i < all.size(); i++) {
    const Value& entry = i > 0 && i <= list.items.size() ? list.items[i - 1] : section;
    if (i == 0 || fallbacks[i - 1].provider)
      check_provider(*all[i].provider, deployment, written_or_map(entry, "provider").at, diagnostics);
    check_model_at(*all[i].provider, *all[i].model, deployment, written_or_map(entry, "model").at, diagnostics);
  }
  if (budget) check_prices(*this, deployment, written_or_map(section, "budget").at, diagnostics);
}

void CallerOptions::check_plan(const CallPlan& plan, const Deployment& deployment, Location at,
                               Diagnostics& diagnostics) const {
  if (plan.budget) check_prices(*this, deployment, at, diagnostics);
  if (plan.input_tokens && plan.input_tokens->distribution == DurationLaw::fixed &&
      plan.cached_tokens > plan.input_tokens->mean)
    diagnostics.error(at, fmt::format("`cached_tokens` is {}, which exceeds `input_tokens`", plan.cached_tokens),
                      "`input_tokens` includes the cached tokens");

  if ((plan.input_tokens && plan.output_tokens) || !plan.recording.file.empty()) return;
  const std::optional<ProviderOptions> offer = options_of_provider(provider, deployment);
  const ModelOptions* first = offer ? offer->find(model.value_or("")) : nullptr;
  if (!first || (!first->recording.file.empty() && (!first->recording || first->recording.rows->has_tokens))) return;
  diagnostics.error(at, fmt::format("the calls have no `{}`", plan.input_tokens ? "output_tokens" : "input_tokens"),
                    "expected `calls: { input_tokens: 1000, output_tokens: 200 }`, or a `recording` with token counts");
}

void CallerOptions::check_model(std::string_view name, const Deployment& deployment, Location at,
                                Diagnostics& diagnostics) const {
  check_model_at(provider, name, deployment, at, diagnostics);
}

}  // namespace conclave

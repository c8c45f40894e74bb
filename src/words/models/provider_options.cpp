#include "words/models/provider_options.hpp"

#include <algorithm>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/setting_scope.hpp"

namespace conclave {

namespace {

bool has_rate_limit(const SettingScope& scope) {
  for (const std::string limits : {"limits.", "models.limits."})
    for (const CallResult rate : kRateLimits)
      if (!scope.values(limits + std::string(name(rate))).empty()) return true;
  return false;
}

constexpr std::string_view kHasRate =
    "requests is given or input_tokens is given or output_tokens is given or tokens is given";

template <class Options>
Params<Options> rate_params() {
  const Limits<std::optional<std::uint64_t>> limits{.least = 1, .most = 1'000'000'000'000};
  return Params<Options>()
      .add("requests", &Options::requests, "calls per period", limits)
      .add("input_tokens", &Options::input_tokens, "input tokens per period", limits)
      .add("output_tokens", &Options::output_tokens, "output tokens per period", limits)
      .add("tokens", &Options::tokens, "input and output tokens together per period", limits)
      .add("per", &Options::per, "the period", {.least = Duration(1)})
      .only_if(kHasRate);
}

template <class Options>
Params<Options> price_params() {
  // With kCallTokensMax, the cost of a call then fits into Money.
  const Limits<Factor> limits{.most = Factor::of(50'000)};
  return Params<Options>()
      .require("input", &Options::input, "price of a million input tokens", limits)
      .add("cached_input", &Options::cached_input,
           "price of a million cached input tokens; that of `input` if not given", {.most = limits.most})
      .add("cache_write", &Options::cache_write,
           "price of a million input tokens that are written to the cache; that of `input` if not given",
           {.most = limits.most})
      .only_if("cache is given")
      .require("output", &Options::output, "price of a million output tokens", limits);
}

}  // namespace

const ParamTable& PriceTier::params() {
  static const auto table = price_params<PriceTier>().require(
      "above", &PriceTier::above, "input tokens, with cached ones, that a call must exceed");
  return table;
}

const ParamTable& ModelPrices::params() {
  static const auto table = price_params<ModelPrices>().add("long_context", &ModelPrices::long_context,
                                                            "prices of all tokens of a call with a long input");
  return table;
}

Money ModelPrices::cost(const CallUsage& usage) const {
  const TokenUsage& tokens = usage.tokens;
  const std::uint64_t written = usage.terms.cache_written;
  const TokenPrices& of =
      long_context && tokens.input > long_context->above ? *long_context : static_cast<const TokenPrices&>(*this);
  return {(tokens.input - tokens.cached - written) * of.input.millionths +
          tokens.cached * of.cached_input.value_or(of.input).millionths +
          written * of.cache_write.value_or(of.input).millionths + tokens.output * of.output.millionths};
}

const ParamTable& CacheOptions::params() {
  static const auto table =
      Params<CacheOptions>()
          .add("lifetime", &CacheOptions::lifetime,
               "time for which a prefix stays cached, from the start of the last call that has read or written it",
               {.least = Duration(1)})
          .add("min_tokens", &CacheOptions::min_tokens, "length of the shortest prefix that is cached");
  return table;
}

const ParamTable& ModelRates::params() {
  static const auto table = rate_params<ModelRates>();
  return table;
}

const ParamTable& ModelLimits::params() {
  static const auto table =
      rate_params<ModelLimits>()
          .add("window", &ModelLimits::window,
               "a `bucket` holds one period's allowance and refills continuously; a `fixed` window is renewed at "
               "each multiple of the period")
          .only_if(kHasRate)
          .add("count_cached", &ModelLimits::count_cached,
               "whether cached tokens count towards `input_tokens` and `tokens`")
          .only_if("input_tokens is given or tokens is given")
          .add("count_max_tokens", &ModelLimits::count_max_tokens,
               "`if_larger`: a call takes at least its `max_tokens` from `tokens`. `as_output`: its `max_tokens` "
               "replaces its output in both limits. `never`: only the actual output counts")
          .only_if("output_tokens is given or tokens is given")
          .add("count_refused", &ModelLimits::count_refused,
               "whether a refused call also takes a request, or what is left of one")
          .only_if("requests is given")
          .add("concurrency", &ModelLimits::concurrency, "calls in progress at one time", {.least = 1});
  return table;
}

PerRateLimit<std::uint64_t> ModelLimits::amounts(const CallUsage& usage) const {
  const std::uint64_t most = count_max_tokens == MaxTokensRule::never ? 0 : usage.terms.max_tokens.value_or(0);
  const std::uint64_t input = usage.tokens.input - (count_cached ? 0 : usage.tokens.cached);
  const std::uint64_t output = std::max(usage.tokens.output, count_max_tokens == MaxTokensRule::as_output ? most : 0);
  return {1, input, output, std::max(input + output, most)};
}

const ParamTable& ModelOptions::params() {
  static const auto table = with_answer_params(
      Params<ModelOptions>()
          .require("name", &ModelOptions::name, "by which callers choose the model")
          .add("first_token", &ModelOptions::first_token, "time to the first token; a plain duration is constant")
          .add("per_token", &ModelOptions::per_token,
               "time per output token, drawn once for each call; a plain duration is constant")
          .add("recording", &ModelOptions::recording,
               "measured calls, to which the durations are fitted; instead of `first_token` and `per_token`")
          .add("prices", &ModelOptions::prices, "per million tokens, in any one currency; without them calls are free")
          .add("cache", &ModelOptions::cache,
               "the provider keeps a prompt cache whose entries are written and expire; without this section, the "
               "tokens that a caller declares as cached always are")
          .add("limits", &ModelOptions::limits, "of this model alone, in addition to the provider's")
          .add("context_window", &ModelOptions::context_window,
               "most tokens of one call: its input, plus its `max_tokens` or else its output", {.least = 1})
          .add("errors", &ModelOptions::errors, "share of calls that fail at once with a server error"));
  return table;
}

Duration ModelOptions::mean_duration(std::uint64_t output_tokens) const {
  if (!recording)
    return std::min(kLongestDuration, first_token.value_or(ModelTime{}).mean() +
                                          repeated(per_token.value_or(ModelTime{}).mean(), output_tokens));

  // The rows are evenly spaced, so that the time does not grow with the recording.
  constexpr std::size_t kRowsMax = 256;
  const std::vector<RecordedCall>& calls = recording.rows->calls;
  const std::size_t rows = std::min(calls.size(), kRowsMax);
  Duration sum{};
  std::int64_t answered = 0;
  for (std::size_t i = 0; i < rows; i++) {
    const RecordedCall& row = calls[i * calls.size() / rows];
    if (row.status != RecordedCall::Status::answered) continue;
    sum += std::min(kLongestDuration, recording.duration_of(row, output_tokens, mix(i + 1)));
    answered++;
  }
  return answered > 0 ? sum / answered : sum;
}

const ParamTable& ProviderOptions::params() {
  static const auto table =
      Params<ProviderOptions>()
          .require("models", &ProviderOptions::models, "the models that it serves; callers use the first by default")
          .add("limits", &ProviderOptions::limits, "shared by all models and callers")
          .add("replies", &ProviderOptions::replies, "recorded replies, which a Python agent asks for by key")
          .add("retry_after", &ProviderOptions::retry_after,
               "whether a refusal by a rate limit states when the call would be admitted")
          .only_if("the provider or one of its models has a rate limit", has_rate_limit)
          .add("abandoned", &ProviderOptions::abandoned,
               "a call that its caller gives up either runs to its end and is `billed`, or stops and is `free`")
          .add("spending_limit", &ProviderOptions::spending_limit,
               "most that each agent of the group bills in the run, to all callers together");
  return table;
}

const ModelOptions* ProviderOptions::find(std::string_view model) const {
  const auto found = model.empty() ? models.begin() : std::ranges::find(models, model, &ModelOptions::name);
  return found == models.end() ? nullptr : &*found;
}

std::optional<ProviderOptions> provider_options(const NetworkEstimate& estimate, const Group& group) {
  return stack_options<ProviderOptions>(estimate, group.name, ProtocolCatalog::built_in_name(kModelProvider));
}

}  // namespace conclave

#include "words/models/provider_options.hpp"

#include <algorithm>

#include "core/group_stack.hpp"
#include "core/setting_scope.hpp"

namespace conclave {

namespace {

bool has_rate_limit(const SettingScope& scope) {
  for (const std::string limits : {"limits.", "models.limits."})
    for (const char* rate : {"requests", "input_tokens", "output_tokens"})
      if (!scope.values(limits + rate).empty()) return true;
  return false;
}

}  // namespace

std::optional<ModelTime> ParamType<ModelTime>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.is_scalar()) {
    const std::optional<Duration> constant = ParamType<Duration>::read(value, diagnostics);
    return constant ? std::optional(ModelTime{.constant = *constant}) : std::nullopt;
  }
  const std::optional<RandomDuration> random = ParamType<RandomDuration>::read(value, diagnostics);
  return random ? std::optional(ModelTime{.random = random}) : std::nullopt;
}

Value ParamType<ModelTime>::write(const ModelTime& time) {
  return time.random ? ParamType<RandomDuration>::write(*time.random) : ParamType<Duration>::write(time.constant);
}

const ParamTable& ModelPrices::params() {
  // With kCallTokensMax, the cost of a call then fits into Money.
  const Limits<Factor> limits{.most = Factor::of(50'000)};
  static const auto table =
      Params<ModelPrices>()
          .require("input", &ModelPrices::input, "price of a million input tokens", limits)
          .add("cached_input", &ModelPrices::cached_input,
               "price of a million cached input tokens; that of `input` if not given", {.most = limits.most})
          .require("output", &ModelPrices::output, "price of a million output tokens", limits);
  return table;
}

Money ModelPrices::cost(const TokenUsage& tokens) const {
  return {(tokens.input - tokens.cached) * input.millionths + tokens.cached * cached_input.value_or(input).millionths +
          tokens.output * output.millionths};
}

const ParamTable& ModelLimits::params() {
  constexpr std::uint64_t kMost = 1'000'000'000'000;
  constexpr std::string_view kHasRate = "requests is given or input_tokens is given or output_tokens is given";
  static const auto table =
      Params<ModelLimits>()
          .add("requests", &ModelLimits::requests, "calls per period", {.least = 1, .most = kMost})
          .add("input_tokens", &ModelLimits::input_tokens, "input tokens per period", {.least = 1, .most = kMost})
          .add("output_tokens", &ModelLimits::output_tokens, "output tokens per period", {.least = 1, .most = kMost})
          .add("per", &ModelLimits::per, "the period", {.least = Duration(1)})
          .only_if(kHasRate)
          .add("window", &ModelLimits::window,
               "a `bucket` holds one period's allowance and refills continuously; a `fixed` window is renewed at "
               "each multiple of the period")
          .only_if(kHasRate)
          .add("count_cached", &ModelLimits::count_cached, "whether cached tokens count towards `input_tokens`")
          .only_if("input_tokens is given")
          .add("concurrency", &ModelLimits::concurrency, "calls in progress at one time", {.least = 1});
  return table;
}

const ParamTable& ModelOptions::params() {
  static const auto table = with_answer_params(
      Params<ModelOptions>()
          .require("name", &ModelOptions::name, "by which callers choose the model")
          .add("first_token", &ModelOptions::first_token, "time to the first token; a plain duration is constant")
          .add("per_token", &ModelOptions::per_token,
               "time per output token, drawn once for each call; a plain duration is constant")
          .add("recording", &ModelOptions::recording,
               "measured calls, of which each call samples one; instead of `first_token` and `per_token`")
          .add("prices", &ModelOptions::prices, "per million tokens, in any one currency; without them calls are free")
          .add("limits", &ModelOptions::limits, "of this model alone, in addition to the provider's")
          .add("context_window", &ModelOptions::context_window, "most input and output tokens of one call together",
               {.least = 1})
          .add("errors", &ModelOptions::errors, "share of calls that fail at once with a server error"));
  return table;
}

Duration ModelOptions::mean_duration(std::uint64_t output_tokens) const {
  if (!recording)
    return std::min(kLongestDuration, first_token.value_or(ModelTime{}).mean() +
                                          repeated(per_token.value_or(ModelTime{}).mean(), output_tokens));
  // Evenly spaced rows, so that the time does not grow with the recording.
  constexpr std::size_t kRowsMax = 256;
  const std::vector<RecordedCall>& calls = recording.rows->calls;
  const std::size_t rows = std::min(calls.size(), kRowsMax);
  Duration sum{};
  std::int64_t answered = 0;
  for (std::size_t i = 0; i < rows; i++) {
    const RecordedCall& row = calls[i * calls.size() / rows];
    if (row.status != RecordedCall::Status::answered) continue;
    sum += std::min(kLongestDuration, recording.scale ? row.duration_with(output_tokens) : row.duration);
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
  return stack_options<ProviderOptions>(estimate, group.name, kModelProvider);
}

}  // namespace conclave

#include "words/models/conversation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/distribution.hpp"
#include "core/setting_scope.hpp"

namespace conclave {

namespace {

/// A TurnCount with the defaults of the option's long form.
struct LongTurnCount : TurnCount {
  LongTurnCount() { distribution = DurationLaw::exponential; }
};

constexpr std::string_view kSeveralTurns = "`turns` can exceed 1, or the agent is written in Python";

/// An agent in Python chooses the turns of each call.
bool has_several_turns(const SettingScope& scope) {
  if (scope.holds("turns exceeds 1 or turns.mean exceeds 1")) return true;
  const std::vector<const Value*> stack = scope.values("stack");
  const ComponentInfo* protocol = stack.empty() ? nullptr : find_component(ProtocolKind::kName, stack.back()->text);
  return protocol && !protocol->source.empty();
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

const ParamTable& TurnCount::keys() {
  static const auto table =
      with_shape_params(Params<LongTurnCount>()
                            .require("mean", &TurnCount::mean, "mean number of turns, before `cap` is applied",
                                     {.least = Factor::of(1), .most = Factor::of(kTurnsMax)})
                            .add("distribution", &TurnCount::distribution, "of the number of turns after the first"))
          .add("cap", &TurnCount::cap, "maximum number of turns; 100000 if not given", {.least = 1, .most = kTurnsMax});
  return table;
}

std::uint32_t TurnCount::sample(const Stream& draws) const {
  double further = mean.value() - 1;
  if (distribution != DurationLaw::fixed && further > 0) {
    double form = shape.value_or(alpha.value_or(Factor::of(2.5))).value();
    if (distribution == DurationLaw::normal) form = (deviation ? deviation->value() : mean.value() / 4) / further;
    further *= standard_variate(distribution, form, draws.at(0), draws) / standard_mean(distribution, form);
  }

  const auto whole = static_cast<std::uint32_t>(std::clamp(further, 0.0, static_cast<double>(kTurnsMax)));
  const bool rounds_up = unit_interval(draws.child(0).at(0)) < further - whole;
  return std::min(1 + whole + (rounds_up ? 1 : 0), cap.value_or(kTurnsMax));
}

std::string ParamType<TurnCount>::schema() {
  return fmt::format(R"({{"anyOf":[{{"type":"integer","minimum":1,"maximum":{}}},{}]}})", kTurnsMax,
                     TurnCount::keys().schema());
}

std::optional<TurnCount> ParamType<TurnCount>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.is_scalar()) {
    const std::optional<std::uint64_t> turns = params_detail::read_unsigned(value, kTurnsMax, diagnostics);
    if (turns == 0) diagnostics.error(value.at, "a conversation has 0 turns", "expected 1 or more");
    return turns > 0 ? std::optional(TurnCount(static_cast<std::uint32_t>(*turns))) : std::nullopt;
  }

  if (!value.is_map()) {
    params_detail::wrong_type(value, "a number of turns, or `{ mean: 5, distribution: exponential }`", diagnostics);
    return std::nullopt;
  }

  const std::size_t errors = diagnostics.count();
  LongTurnCount count;
  TurnCount::keys().read(value, &count, diagnostics);
  if (diagnostics.count() != errors) return std::nullopt;

  const DurationOptions form{.distribution = count.distribution,
                             .shape = count.shape,
                             .alpha = count.alpha,
                             .deviation = count.deviation ? std::optional(Duration(1)) : std::nullopt};
  form.check(value, diagnostics);
  return diagnostics.count() == errors ? std::optional<TurnCount>(count) : std::nullopt;
}

Value ParamType<TurnCount>::write(const TurnCount& count) {
  const bool constant =
      count.distribution == DurationLaw::fixed && !count.cap && count.mean.millionths % Factor::kOne == 0;
  return constant ? ParamType<std::uint32_t>::write(count) : TurnCount::keys().write(&count);
}

const ParamTable& CallPlan::params() {
  static const auto table =
      Params<CallPlan>()
          .add("turns", &CallPlan::turns, "number of calls, one after another; the last gives the answer")
          .add("input_tokens", &CallPlan::input_tokens, "input of the first turn; by default from a recording")
          .add("output_tokens", &CallPlan::output_tokens, "output of each turn; by default from a recording")
          .add("growth", &CallPlan::growth,
               "tokens by which the input grows from one turn to the next; by default the output of the earlier turn")
          .only_if(kSeveralTurns, has_several_turns)
          .add("tool_time", &CallPlan::tool_time,
               "time between a reply and the next turn, such as that of a tool; a plain duration is constant")
          .only_if(kSeveralTurns, has_several_turns)
          .add("max_tokens", &CallPlan::max_tokens,
               "output tokens at which the provider ends a reply; its `limits` may count them",
               {.least = 1, .most = kCallTokensMax})
          .add("cached_tokens", &CallPlan::cached_tokens,
               "part of each turn's input that has the price `cached_input`, such as a shared system prompt",
               {.most = kCallTokensMax})
          .add("cache_context", &CallPlan::cache_context,
               "whether the input of the previous turn has the price `cached_input`")
          .only_if(kSeveralTurns, has_several_turns)
          .add("recording", &CallPlan::recording,
               "calls from which the token counts are sampled that are not given; by default the model's recording")
          .add("kind", &CallPlan::kind, "kind of task, which selects the model's `accuracy`")
          .add("budget", &CallPlan::budget, "most that one conversation may cost, with retries and abandoned calls");
  return table;
}

Stream turn_draws(std::uint64_t seed, const CallSubject& subject, std::uint32_t turn) {
  return Stream(seed, subject.reviewed ? "model reviews" : "model turns")
      .child(subject.task)
      .child(subject.sample)
      .child(turn);
}

namespace {

enum TokenDraw : std::uint8_t { kInputDraw, kOutputDraw, kGrowthDraw, kTurnsDraw, kToolDraw };

/// The row that the provider samples for the first attempt. If that call failed, the next row that was answered.
RecordedTokens recorded_tokens(const CallRecording& recording, const Stream& draws) {
  if (!recording || !recording.rows->has_tokens) return {};
  constexpr std::uint64_t kAttemptsMax = 1000;
  for (std::uint64_t attempt = 0; attempt < kAttemptsMax; attempt++)
    if (const RecordedCall& row = recording.sample(draws.at(attempt)); row.status == RecordedCall::Status::answered)
      return row.tokens;
  return recording.sample(draws.at(0)).tokens;
}

}  // namespace

std::vector<TokenUsage> draw_turns(const CallPlan& plan, const CallRecording& model_recording, std::uint64_t seed,
                                   const CallSubject& subject) {
  const CallRecording& recording = plan.recording ? plan.recording : model_recording;
  // All samples of a task get the same prompts.
  const CallSubject prompt{.task = subject.task, .reviewed = subject.reviewed};

  std::vector<TokenUsage> turns;
  const std::uint32_t count = plan.turns.sample(turn_draws(seed, prompt, 0).child(kTurnsDraw));
  turns.reserve(count);
  for (std::uint32_t turn = 0; turn < count; turn++) {
    const Stream draws = turn_draws(seed, subject, turn);
    const RecordedTokens row = recorded_tokens(recording, draws);
    TokenUsage tokens{.cached = plan.cached_tokens};
    if (turn > 0) {
      const TokenUsage& previous = turns.back();
      tokens.input =
          previous.input + (plan.growth ? plan.growth->sample(turn_draws(seed, prompt, turn).child(kGrowthDraw))
                                        : std::min(previous.output, plan.max_tokens.value_or(kRecordedTokensMax)));
      tokens.cached = std::max(tokens.cached, previous.cached);
    } else if (plan.input_tokens) {
      tokens.input = plan.input_tokens->sample(turn_draws(seed, prompt, turn).child(kInputDraw));
    } else {
      tokens.input = row.input;
      tokens.cached = std::max<std::uint64_t>(tokens.cached, row.cached);
    }
    tokens.output = plan.output_tokens ? plan.output_tokens->sample(draws.child(kOutputDraw)) : row.output;
    turns.push_back(tokens);
  }

  for (TokenUsage& tokens : turns) tokens.cached = std::min(tokens.cached, tokens.input);
  return turns;
}

std::vector<Duration> draw_tool_times(const CallPlan& plan, std::size_t turns, std::uint64_t seed,
                                      const CallSubject& subject) {
  std::vector<Duration> times;
  for (std::uint32_t turn = 1; plan.tool_time && turn < turns; turn++)
    times.push_back(plan.tool_time->sample(turn_draws(seed, subject, turn).child(kToolDraw)));
  return times;
}

}  // namespace conclave

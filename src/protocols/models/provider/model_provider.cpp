// A provider of language models, which its callers share. It has no queue: a call is admitted or refused on arrival.
//
// Admission charges the rate limits and reserves the cost for the whole call, output included. Charging on completion
// would let concurrent calls exceed every limit. The call is billed when it ends.
//
// The provider also keeps the prompt cache, because a cache in the caller could not be shared by agents, nor lost in
// the provider's restart. Agents share no state, so several providers cannot pool a `spending_limit`.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/hash.hpp"
#include "core/promises.hpp"
#include "core/timer_meanings.hpp"
#include "core/timer_names.hpp"
#include "protocols/models/provider/prompt_cache.hpp"
#include "protocols/models/provider/rate_limiter.hpp"
#include "words/models/conversation.hpp"
#include "words/models/events.hpp"
#include "words/models/provider_options.hpp"
#include "words/models/seen_calls.hpp"
#include "words/models/truncated_answer.hpp"

namespace conclave {
namespace {

class ModelProvider final : public Protocol {
 public:
  using Options = ProviderOptions;

  ModelProvider(const Options& options, const Deployment& deployment)
      : options_(options),
        roster_(deployment.roster),
        limiter_(options.limits),
        seed_(deployment.seed),
        errors_(Stream(seed_, "model errors").child(deployment.roster.random_key(deployment.self))) {
    for (const ModelOptions& model : options.models)
      models_.push_back({RateLimiter(model.limits), AnswerModel(model, model.name, seed_),
                         model.cache ? std::optional(PromptCache(*model.cache)) : std::nullopt});
  }

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    const Value& list = *written.find("models");
    if (options.models.empty())
      diagnostics.error(list.at, "the provider has no models", "expected `- { name: large, first_token: 400ms }`");

    std::set<std::string_view> names;
    for (std::size_t i = 0; i < options.models.size(); i++) {
      const ModelOptions& model = options.models[i];
      const Location at = list.items[i].at;
      if (model.name.empty()) diagnostics.error(at, "the name of a model is empty");
      if (!names.insert(model.name).second) diagnostics.error(at, fmt::format("there are two models `{}`", model.name));
      const bool recorded = !model.recording.file.empty();
      if (recorded == (model.first_token || model.per_token))
        diagnostics.error(at, fmt::format("the model `{}` has {}", model.name, recorded ? "two speeds" : "no speed"),
                          "expected either `first_token` and `per_token`, or a `recording`");
      if (options.spending_limit && !model.prices)
        diagnostics.error(at, fmt::format("`spending_limit` needs prices, but the model `{}` has none", model.name),
                          "add `prices: { input: ..., output: ... }`; a free model has the prices 0");
    }
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    now_ = std::max(now_, view.now);  // A clock that steps back must not refill the allowances twice.

    match(
        input, [&](const Start&) { out.emit(ProviderStarted{}); }, [&](const Restarted&) { fail_all_calls(out); },
        [&](const TimerFired& fired) {
          Call* call = calls_.find({fired.key.id});
          if (!call) return;
          if (fired.key.name == kChunkTimer) return send_chunk(*call, fired.key, out);
          complete(take(fired.key.id), out);
        },
        [&](const Message& message) {
          if (message.body->as<ModelCall>())
            on_call(message.from, std::static_pointer_cast<const ModelCall>(message.body), out);
          else if (const auto* cancel = message.body->as<ModelCancel>())
            on_cancel(message.from, cancel->id, out);
        });
  }

  static std::vector<TimerName> timer_names() { return {{0, "generation"}, {kChunkTimer, "generation"}}; }

 private:
  static constexpr std::uint32_t kChunkTimer = 1;

  struct Model {
    RateLimiter limiter;
    AnswerModel answers;
    std::optional<PromptCache> cache;
  };
  struct Call {
    AgentId caller = kNobody;
    std::shared_ptr<const ModelCall> body{};
    CallUsage usage{};
    Model* model = nullptr;  ///< It is null if the call names no known model.
    Duration first_token{};
    Duration duration{};
    Money cost{};
    std::optional<CallResult> failure{};  ///< The result of a recorded call that failed. Such a call is not admitted.
    bool abandoned = false;
    std::optional<LimitAllowances> allowances{};  ///< The allowances at its admission.
    std::uint64_t streamed = 0;                   ///< The output tokens before that of its next chunk.
  };

  const ModelOptions& options_of(const Call& call) const {
    return options_.models[static_cast<std::size_t>(call.model - models_.data())];
  }
  static std::span<const CachePrefix> prefixes_of(const ModelCall& call) {
    return call.terms ? std::span(call.terms->prefixes) : std::span<const CachePrefix>();
  }
  static RelayTerms relay_of(const ModelCall& call) {
    return call.terms ? call.terms->relay.value_or(RelayTerms{}) : RelayTerms{};
  }
  static AnswerQuery question_of(const CallSubject& subject) {
    return {subject.task, subject.kind, subject.sample, subject.inputs};
  }

  static AnswerGiven answer_to(const Call& call) {
    AnswerGiven given = call.model->answers.answer(question_of(call.body->subject));
    if (call.usage.terms.truncated) given.answer = truncated_answer(given.task, hash64(given.model, 1) + given.sample);
    return given;
  }

  std::optional<LimitAllowances> allowances_for(const Call& call) const {
    if (!call.body->terms || !call.body->terms->relay || !call.model || !call.usage.valid()) return std::nullopt;
    LimitAllowances allowances;
    limiter_.report(call.usage, allowances);
    call.model->limiter.report(call.usage, allowances);
    return allowances;
  }

  void on_call(AgentId caller, const std::shared_ptr<const ModelCall>& body, Outbox& out) {
    if (!seen_.add(caller, body->id)) return;

    Call call{caller, body, body->usage()};
    const ModelOptions* model = options_.find(body->model);
    if (model) call.model = &models_[static_cast<std::size_t>(model - options_.models.data())];
    if (!model || !call.usage.valid()) return refuse(call, CallResult::invalid, out);

    if (call.model->cache) call.model->cache->look_up(prefixes_of(*body), now_, call.usage);
    call.cost = model->cost(call.usage);

    if (const std::optional<CallResult> reason = permanent_refusal(call)) return refuse(call, *reason, out);
    if (const std::optional<LimitRefusal> refusal = limit_refusal(call)) return refuse(call, refusal->reason, out);
    if (model->errors.hits(errors_.child(roster_.random_key(caller)).child(body->id.session).at(body->id.number)))
      return refuse(call, CallResult::error, out);

    draw_duration(call, *model);
    if (!call.failure) admit(call, out);
    out.set_timer({.id = ++numbered_}, call.duration);
    call.allowances = allowances_for(call);
    if (relay_of(*body).chunk_interval && !call.failure && call.first_token < call.duration)
      out.set_timer({.name = kChunkTimer, .id = numbered_}, call.first_token);
    numbers_.insert({index(caller), body->id.session, body->id.number}, numbered_);
    calls_.insert({numbered_}, std::move(call));
  }

  /// Returns a reason for a refusal after which a retry would be useless, if there is one.
  std::optional<CallResult> permanent_refusal(const Call& call) const {
    const ModelCall& body = *call.body;
    if (!body.replay_key.empty() && !recorded_reply(body)) return CallResult::unknown_key;
    const std::optional<std::uint64_t>& window = options_of(call).context_window;
    if (limiter_.never_admits(call.usage) || call.model->limiter.never_admits(call.usage) ||
        (window && call.usage.context() > *window))
      return CallResult::too_large;

    if (committed_ + call.cost > options_.spending_limit.value_or(Money::unlimited()))
      return CallResult::spending_limit;
    if (body.account.key == 0) return std::nullopt;
    const Money* spent = accounts_.find({body.account.key});
    if ((spent ? *spent : Money{}) + call.cost > Money{body.account.limit}) return CallResult::budget;
    return std::nullopt;
  }

  std::optional<LimitRefusal> limit_refusal(const Call& call) {
    RateLimiter& own = call.model->limiter;
    limiter_.advance(now_);
    own.advance(now_);
    const std::optional<LimitRefusal> shared = limiter_.refusal(call.usage), of_model = own.refusal(call.usage);
    return !shared || (of_model && of_model->retry_after > shared->retry_after) ? of_model : shared;
  }

  std::optional<std::size_t> recorded_reply(const ModelCall& call) const {
    return options_.replies && !call.replay_key.empty() ? options_.replies.find(call.replay_key) : std::nullopt;
  }

  void draw_duration(Call& call, const ModelOptions& model) const {
    const ModelCall& body = *call.body;
    const Stream draws = turn_draws(seed_, body.subject, body.turn);
    const std::uint64_t output = call.usage.tokens.output;
    if (const auto reply = recorded_reply(body); reply && options_.replies.rows->has_durations) {
      const RecordedCall& row = options_.replies.rows->calls[*reply];
      call.first_token = row.first_token;
      call.duration = row.duration;
    } else if (model.recording) {
      // The first attempt gets the row from which the caller took its token counts.
      const RecordedCall& row = model.recording.sample(draws.at(body.attempt));
      if (row.status != RecordedCall::Status::answered)
        call.failure = row.status == RecordedCall::Status::refused ? CallResult::requests : CallResult::error;
      call.first_token = row.first_token;
      call.duration =
          call.failure ? row.duration : model.recording.duration_of(row, output, mix(draws.at(body.attempt)));
    } else {
      constexpr std::uint64_t kTimeDraws = 100;  // It lies beyond the children that give token counts.
      const Stream times = draws.child(kTimeDraws).child(body.attempt);
      call.first_token = model.first_token.value_or(ModelTime{}).sample(times.child(0));
      call.duration = call.first_token + repeated(model.per_token.value_or(ModelTime{}).sample(times.child(1)), output);
    }

    call.duration = std::min(call.duration, kLongestDuration);
  }

  static std::optional<AppliedTerms> terms_of(const Call& call) {
    return call.body->terms ? std::optional(call.usage.terms) : std::nullopt;
  }

  void admit(const Call& call, Outbox& out) {
    const ModelCall& body = *call.body;
    for (RateLimiter* limiter : {&limiter_, &call.model->limiter}) {
      limiter->charge(call.usage);
      limiter->open_call();
    }

    const std::span<const CachePrefix> prefixes = prefixes_of(body);
    if (call.model->cache)
      call.model->cache->store(prefixes.subspan(std::min(prefixes.size(), relay_of(body).read_only_prefixes)),
                               body.tokens.input, now_, now_ + std::min(call.first_token, call.duration));

    committed_ += call.cost;
    if (body.account.key != 0) accounts_[{body.account.key}] += call.cost;
    out.emit(CallAdmitted{.caller = call.caller,
                          .id = body.id,
                          .model = options_of(call).name,
                          .tokens = call.usage.tokens,
                          .clock = now_,
                          .terms = terms_of(call)});
  }

  /// The stated retry time includes what this refusal takes from the limits.
  void refuse(const Call& call, CallResult reason, Outbox& out) {
    for (RateLimiter* limiter : {&limiter_, call.model ? &call.model->limiter : nullptr}) {
      if (!limiter) continue;
      limiter->advance(now_);
      limiter->charge_refusal();
    }

    const bool states_time = options_.retry_after && is_rate_limit(reason) && !call.failure;
    const std::optional<LimitRefusal> next = states_time ? limit_refusal(call) : std::nullopt;
    const CallId id = call.body->id;
    out.emit(
        CallRefused{.caller = call.caller, .id = id, .model = call.body->model, .reason = std::string(name(reason))});
    out.send(call.caller, share(ModelRefusal{.id = id,
                                             .reason = reason,
                                             .retry_after = next ? next->retry_after : std::nullopt,
                                             .allowances = allowances_for(call)}));
  }

  void on_cancel(AgentId caller, CallId id, Outbox& out) {
    const std::uint64_t* number = numbers_.find({index(caller), id.session, id.number});
    if (!number) return;
    Call& call = *calls_.find({*number});
    call.abandoned = true;
    if (options_.abandoned == AbandonedCalls::billed || call.failure) return;
    out.cancel_timer({.id = *number});
    close(take(*number), CallResult::cancelled, false, out);
  }

  /// The tokens are evenly spaced from the first one on, and the reply follows the last at the same distance.
  void send_chunk(Call& call, TimerKey timer, Outbox& out) const {
    const ModelCall& body = *call.body;
    const std::uint64_t output = call.usage.tokens.output;
    if (call.abandoned || output == 0) return;
    const std::optional<std::size_t> recorded = recorded_reply(body);
    out.send(call.caller, share(ModelChunk{.id = body.id,
                                           .task = body.subject.task,
                                           .generated = call.streamed + 1,
                                           .answer = answer_to(call).answer,
                                           .text = recorded ? options_.replies.rows->texts[*recorded] : std::string(),
                                           .usage = call.usage,
                                           .allowances = call.allowances.value_or(LimitAllowances())}));

    const Duration per_token =
        std::max(Duration(1), (call.duration - call.first_token) / static_cast<std::int64_t>(output));
    const std::int64_t tokens =
        std::max<std::int64_t>(1, relay_of(body).chunk_interval.value_or(Duration()) / per_token);
    call.streamed += static_cast<std::uint64_t>(tokens);
    if (call.streamed < output) out.set_timer(timer, tokens * per_token);
  }

  void complete(const Call& call, Outbox& out) {
    if (call.failure) return refuse(call, *call.failure, out);
    close(call, call.abandoned ? CallResult::cancelled : CallResult::replied, true, out);
    if (!call.abandoned) reply(call, out);
  }

  void reply(const Call& call, Outbox& out) const {
    const ModelCall& body = *call.body;
    const CallSubject& subject = body.subject;
    ModelReply sent{.id = body.id, .task = subject.task};

    if (body.last_turn && subject.reviewed) {
      ReviewGiven given = call.model->answers.review(question_of(subject), *subject.reviewed);
      if (call.usage.terms.truncated) given.accepted = false;  // The reply has ended before its verdict.
      sent.accepted = given.accepted;
      out.emit(std::move(given));
    } else if (body.last_turn) {
      AnswerGiven given = answer_to(call);
      sent.answer = given.answer;
      out.emit(std::move(given));
    }

    if (const auto recorded = recorded_reply(body)) sent.text = options_.replies.rows->texts[*recorded];
    if (body.terms) sent.usage = call.usage;
    sent.allowances = call.allowances;
    out.send(call.caller, share(std::move(sent)));
  }

  /// A restart breaks the connections of the calls in progress.
  void fail_all_calls(Outbox& out) {
    for (const auto& [number] : calls_.keys()) {
      const Call call = take(number);
      if (call.failure) {
        refuse(call, CallResult::error, out);
        continue;
      }
      close(call, CallResult::error, false, out);
      out.send(call.caller, share(ModelRefusal{.id = call.body->id, .reason = CallResult::error}));
    }
  }

  void close(const Call& call, CallResult result, bool billed, Outbox& out) {
    const ModelCall& body = *call.body;
    for (RateLimiter* limiter : {&limiter_, &call.model->limiter}) limiter->close_call();
    if (!billed) {
      committed_ -= call.cost;
      if (body.account.key != 0) accounts_[{body.account.key}] -= call.cost;
    }
    out.emit(CallClosed{.caller = call.caller,
                        .id = body.id,
                        .model = options_of(call).name,
                        .result = std::string(name(result)),
                        .tokens = billed ? call.usage.tokens : TokenUsage{},
                        .cost = billed ? call.cost.picos : 0,
                        .terms = billed ? terms_of(call) : std::nullopt});
  }

  /// Removes a call that is in progress.
  Call take(std::uint64_t number) {
    Call call = std::move(*calls_.find({number}));
    calls_.erase({number});
    numbers_.erase({index(call.caller), call.body->id.session, call.body->id.number});
    return call;
  }

  const Options options_;
  const Roster& roster_;
  RateLimiter limiter_;
  std::vector<Model> models_;  ///< They are in the order of the options. Calls point into this list.
  const std::uint64_t seed_;
  const Stream errors_;
  Time now_{};
  SeenCalls seen_;
  Money committed_{};                  ///< The amount that is billed, or reserved for calls in progress.
  FlatMap<1, Money> accounts_;         ///< The committed amount of each account.
  FlatMap<1, Call> calls_;             ///< The calls in progress, by the numbers of their timers.
  FlatMap<3, std::uint64_t> numbers_;  ///< The numbers of those timers, by caller and CallId.
  std::uint64_t numbered_ = 0;
};

const bool registered =
    ProtocolCatalog::add<ModelProvider>(
        {.name = kModelProvider,
         .family = "models",
         .summary = "serves calls to language models, with latencies, rate limits, errors and prices",
         .about =
             "A call takes `first_token` plus `per_token` for each output token, or a time that is fitted to a "
             "`recording`. The provider admits or refuses a call when it arrives, and charges its `limits` for the "
             "whole call at once. Prices and accuracies are inputs. Each agent of the group has its own limits and "
             "its own `spending_limit`. It is an ordinary agent, so every fault applies to it. No real service is "
             "called.",
         .example = "model_provider: { models: [{ name: large, first_token: 400ms, per_token: 20ms }], limits: { "
                    "requests: 60 } }",
         .traits = {.reads = "nothing", .idle_when_silent = true, .known_peers = true}}) &&
    declare_promises("model_provider", {.checks = "model_accounting, model_limits, model_budgets"}) &&
    declare_timers(kModelProvider, ModelProvider::timer_names()) &&
    add_timer_meaning({.component = kModelProvider, .timer = "generation", .is_service = true});

}  // namespace
}  // namespace conclave

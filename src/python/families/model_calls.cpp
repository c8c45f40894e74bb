#include "python/families/model_calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "core/user_error.hpp"
#include "core/work/offered_tokens.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "words/models/deliberate_answer.hpp"

namespace conclave::python {

namespace {

/// An argument of a call, which the Python side has checked.
template <class T>
std::optional<T> call_argument(const Object& request, const char* name) {
  return request[name].as<std::optional<T>>();
}

Object tokens_to_python(const TokenUsage& tokens) {
  return to_python(std::vector{tokens.input, tokens.cached, tokens.output});
}

Object context_to_python(const CachedContext& context) {
  return to_python(std::vector{to_python(context.key), to_python(context.provider), to_python(context.model),
                               to_python(context.tokens)});
}

/// The fields of a `conclave.models._Ended`.
Object result_to_python(const ConversationResult& result) {
  const auto fields = [](const auto&... values) { return to_python(std::vector{Object(to_python(values))...}); };
  std::vector<Object> allowances;
  allowances.reserve(result.allowances.size());
  for (const LimitAllowance& each : result.allowances)
    allowances.push_back(fields(name(each.kind), each.limit, each.requested, each.remaining, each.reset));
  return fields(name(result.result), result.answer, result.accepted, result.text, result.model,
                tokens_to_python(result.tokens), tokens_to_python(result.last_turn), result.cost.picos, result.calls,
                result.truncated, result.retry_after, context_to_python(result.context), result.cache_written,
                allowances);
}

CachedContext context_from_python(const std::vector<Object>& fields) {
  return {fields.at(0).as<std::uint64_t>(), fields.at(1).as<AgentId>(), fields.at(2).as<std::string>(),
          fields.at(3).as<std::uint64_t>()};
}

ModelCalls& current_calls() {
  ModelCalls* calls = current_step().model_calls;
  return calls ? *calls : throw UserError("only a subclass of conclave.models.ModelAgent can call a model");
}

void begin_call(std::uint64_t key, Py request) {
  const Context& step = current_step();
  current_calls().begin(*step.view, key, Object::borrow(request), *step.out);
}

std::uint64_t cancel_call(std::uint64_t key) {
  const Context& step = current_step();
  return current_calls().caller().cancel(*step.view, key, *step.out).picos;
}

Object tokens_of_request(std::uint64_t number) {
  const std::optional<RecordedTokens> tokens = current_calls().request_tokens(number);
  return tokens ? tokens_to_python({tokens->input, tokens->cached, tokens->output}) : none();
}

/// The kind of wrong answer that the agent's behaviours want for its next request to this gateway, if any.
std::optional<std::string_view> wanted_wrong_answer(AgentId gateway) {
  std::optional<std::string_view> wanted;
  StreamInterceptor::each<GatewayCallInterceptor>(*current_step().view, [&](GatewayCallInterceptor& behaviour) {
    const std::optional<DeliberateAnswer> kind = behaviour.replaces_answer(gateway);
    for (const auto& [choice, choice_name] : Choices<DeliberateAnswer>::kNames)
      if (kind == choice && !wanted) wanted = choice_name;  // the innermost is the last to alter a reply
  });
  return wanted;
}

/// Returns nothing if no kind of wrong answer has this name.
std::optional<Answer> named_wrong_answer(const std::string& kind, AgentId liar, TaskKey task, std::uint64_t seed) {
  for (const auto& [choice, choice_name] : Choices<DeliberateAnswer>::kNames)
    if (choice_name == kind) return deliberate_answer(choice, AnswerKey(seed), liar, task);
  return std::nullopt;
}

const bool registered =
    add_native<1>("model_deliberate_answer",
                  [](Arguments given) { return wanted_wrong_answer(as<AgentId>(given[0])); }) &&
    add_native<4>("model_wrong_answer",
                  [](Arguments given) {
                    return named_wrong_answer(as<std::string>(given[0]), as<AgentId>(given[1]), as<TaskKey>(given[2]),
                                              as<std::uint64_t>(given[3]));
                  }) &&
    add_native<2>("model_begin", [](Arguments given) { begin_call(as<std::uint64_t>(given[0]), given[1]); }) &&
    add_native<1>("model_cancel", [](Arguments given) { return cancel_call(as<std::uint64_t>(given[0])); }) &&
    add_native<1>("model_request_tokens",
                  [](Arguments given) { return tokens_of_request(as<std::uint64_t>(given[0])); }) &&
    add_native<1>("model_missing_key",
                  [](Arguments given) { return current_calls().missing_key_text(as<std::string>(given[0])); }) &&
    add_native<0>("model_setup", [](Arguments) { return current_calls().setup(); }) &&
    add_native<3>("model_task_key", [](Arguments given) {
      return task_key(as<std::uint64_t>(given[0]), as<std::uint64_t>(given[1]), as<std::uint64_t>(given[2]));
    });

}  // namespace

void ModelAgentOptions::check(const Deployment& deployment, const Value& written, Diagnostics& diagnostics) const {
  caller.check(deployment, written, "caller", diagnostics);
  CallPlan plan = calls;
  if (!plan.input_tokens) plan.input_tokens = TokenCount::fixed(kCallTokensMax);
  if (!plan.output_tokens) plan.output_tokens = TokenCount::fixed(0);
  const Value* section = written.is_map() ? written.find("calls") : nullptr;
  caller.check_plan(plan, deployment, section ? section->at : written.at, diagnostics);
}

ModelCalls::ModelCalls(const ModelAgentOptions& options, const Deployment& deployment)
    : options_(options),
      caller_(options.caller, deployment),
      keepers_(deployment),
      first_provider_(provider_options(deployment.estimate, *deployment.roster.find(options.caller.provider))),
      request_tokens_(offered_tokens(deployment.estimate, deployment.group.agents, deployment.self)) {}

bool ModelCalls::handle(const View& view, const Input& input, Outbox& out) {
  const auto* message = std::get_if<Message>(&input);
  const auto* claim = message ? message->body->as<BudgetClaim>() : nullptr;
  if (claim) accounts_.on_claim(message->from, *claim, out);
  return claim || caller_.handle(view, input, out);
}

CallPlan ModelCalls::plan_of(const Object& request) const {
  CallPlan plan = options_.calls;
  for (const auto& [name, count] : {std::pair{"input_tokens", &plan.input_tokens},
                                    std::pair{"output_tokens", &plan.output_tokens}, std::pair{"growth", &plan.growth}})
    if (const auto given = call_argument<std::uint64_t>(request, name)) *count = TokenCount::fixed(*given);
  if (const auto turns = call_argument<std::uint32_t>(request, "turns")) plan.turns = *turns;
  if (const auto most = call_argument<std::uint64_t>(request, "max_tokens")) plan.max_tokens = most;
  plan.cached_tokens = call_argument<std::uint64_t>(request, "cached_tokens").value_or(plan.cached_tokens);
  plan.kind = call_argument<std::string>(request, "kind").value_or(plan.kind);
  if (const auto budget = call_argument<std::uint64_t>(request, "budget")) plan.budget = Money{*budget};
  return plan;
}

void ModelCalls::check(const Conversation& conversation) const {
  if (!first_provider_) return;
  const ModelOptions* model = caller_.model(conversation.model);
  if (!model) {
    std::vector<std::string> names;
    for (const ModelOptions& known : first_provider_->models) names.push_back(known.name);
    throw UserError(fmt::format("`{}` has no model `{}`: {}", options_.caller.provider, conversation.model,
                                suggestion(conversation.model, names)));
  }

  const CallPlan& plan = conversation.plan;
  if ((plan.budget || conversation.account.key != 0) && !model->prices)
    throw UserError(fmt::format("a budget needs prices, but the model `{}` has none", model->name));

  const auto has_tokens = [](const CallRecording& recording) { return recording && recording.rows->has_tokens; };
  const CallRecording& replies = first_provider_->replies;
  // A call with an unknown key is sent, so that it fails for that reason.
  const bool replayed = !conversation.replay_key.empty() && (!replies || !replies.find(conversation.replay_key) ||
                                                             (has_tokens(replies) && plan.turns == 1));
  if ((plan.input_tokens && plan.output_tokens) || plan.recording || has_tokens(model->recording) || replayed) return;
  throw UserError(
      fmt::format("the call has no `{}`: give it as an argument, under the option `calls`, or in a recording",
                  plan.input_tokens ? "output_tokens" : "input_tokens"));
}

void ModelCalls::begin(const View& view, std::uint64_t key, const Object& request, Outbox& out) {
  const auto number = [&](const char* name) { return request[name].as<std::uint64_t>(); };
  Conversation conversation{.plan = plan_of(request),
                            .task = number("task"),
                            .sample = number("sample"),
                            .reviewed = call_argument<std::uint64_t>(request, "reviewed"),
                            .purpose = request["purpose"].as<std::string>(),
                            .context_tokens = number("context_tokens"),
                            .model = request["model"].as<std::string>(),
                            .account = {number("account"), number("account_limit")},
                            .request = number("request"),
                            .replay_key = request["key"].as<std::string>()};

  for (const auto& input : request["inputs"].as<std::vector<std::vector<std::uint64_t>>>())
    conversation.inputs.push_back({input.at(0), input.at(1)});
  for (const auto& prefix : request["prefixes"].as<std::vector<std::vector<std::uint64_t>>>())
    conversation.prefixes.push_back({prefix.at(0), prefix.at(1)});
  if (const auto whole = call_argument<std::vector<Object>>(request, "part_of"))
    conversation.part_of = {whole->at(0).as<AgentId>(), whole->at(1).as<std::uint64_t>()};
  if (const auto context = call_argument<std::vector<Object>>(request, "context"))
    conversation.context = context_from_python(*context);
  if (const auto relay = call_argument<std::vector<Object>>(request, "relay"))
    conversation.relay = {relay->at(0).as<std::optional<Duration>>(), relay->at(1).as<std::uint64_t>()};
  if (conversation.account.key != 0)
    conversation.account_keeper = keepers_.keeper(call_argument<AgentId>(request, "account_keeper"), view.roster);

  check(conversation);
  caller_.begin(view, key, std::move(conversation), out);
}

void ModelCalls::deliver(const ConversationResult& result, const Object& agent) {
  agent["_conclave_call_ended"](result.key, result_to_python(result));
}

void ModelCalls::deliver(const PartialReply& partial, const Object& agent) {
  agent["_conclave_call_streamed"](partial.expected.key, result_to_python(partial.expected), partial.generated);
}

Object ModelCalls::setup() const {
  std::vector<std::string> models, recorded;
  if (first_provider_)
    for (const ModelOptions& model : first_provider_->models) {
      models.push_back(model.name);
      if (model.recording && model.recording.rows->has_tokens) recorded.push_back(model.name);
    }

  const CallPlan& plan = options_.calls;
  return to_python(std::vector{to_python(models), to_python(recorded), to_python(options_.caller.model),
                               to_python(plan.input_tokens || plan.recording),
                               to_python(plan.output_tokens || plan.recording),
                               to_python(first_provider_ && first_provider_->replies)});
}

std::optional<RecordedTokens> ModelCalls::request_tokens(std::uint64_t number) const {
  return number - 1 < request_tokens_.size() ? std::optional(request_tokens_[number - 1]) : std::nullopt;
}

std::string ModelCalls::missing_key_text(const std::string& key) const {
  constexpr std::size_t kComparedMax = 1000;
  const std::string& provider = options_.caller.provider;
  if (!first_provider_ || !first_provider_->replies)
    return fmt::format("the call asks for the recorded reply `{}`, but `{}` has no option `replies`", key, provider);
  const CallRecording& replies = first_provider_->replies;
  if (replies.find(key)) return fmt::format("the fallback of `{}` has no recorded reply `{}`", provider, key);

  // Only the neighbouring keys are compared, so that the time does not grow with the recording.
  const auto& keys = replies.rows->keys;
  auto at = keys.lower_bound(key);
  for (std::size_t i = 0; i < kComparedMax / 2 && at != keys.begin(); i++) --at;
  std::vector<std::string> names;
  for (; at != keys.end() && names.size() < kComparedMax; ++at) names.push_back(at->first);

  const std::string hint = suggestion(key, names);
  return fmt::format("{} has no reply with the key `{}`{}{}", replies.file.substr(replies.file.rfind('/') + 1), key,
                     hint.empty() ? "" : "; ", hint);
}

}  // namespace conclave::python

#include "protocols/models/caller/model_caller.hpp"

#include <algorithm>
#include <utility>

#include "core/backoff.hpp"
#include "core/component.hpp"
#include "core/hash.hpp"
#include "words/models/events.hpp"

namespace conclave {
namespace {

CallSubject subject_of(const Conversation& conversation) {
  return {conversation.task, conversation.sample, conversation.plan.kind, conversation.reviewed, conversation.inputs};
}

std::optional<std::uint64_t> picos_of(const std::optional<Money>& amount) {
  return amount ? std::optional(amount->picos) : std::nullopt;
}

std::uint64_t longest_prefix(const ModelCall& call) {
  std::uint64_t longest = 0;
  if (call.terms)
    for (const CachePrefix& prefix : call.terms->prefixes) longest = std::max(longest, prefix.tokens);
  return std::min(longest, call.tokens.input);
}

/// Only the provider knows how much of the prefixes it reads, writes or ignores. Requires valid counts.
Money cost_at_most(const ModelOptions& model, const ModelCall& call) {
  const CallUsage plain = call.usage();
  if (!model.cache) return model.cost(plain);
  CallUsage read = plain, written = plain;
  read.tokens.cached = written.terms.cache_written = longest_prefix(call);
  return std::max({model.cost(plain), model.cost(read), model.cost(written)});
}

/// Conversations of one kind share their `cached_tokens`, and so do reviews of one kind.
std::vector<CachePrefix> cache_prefixes(const Conversation& conversation, std::uint64_t context_key,
                                        std::uint64_t input) {
  if (!conversation.prefixes.empty()) return conversation.prefixes;
  std::vector<CachePrefix> prefixes;
  if (const std::uint64_t shared = conversation.turns.front().cached; shared > 0)
    prefixes.push_back({hash64(conversation.plan.kind, conversation.reviewed ? 1 : 0) >> 11, shared});
  if (conversation.plan.cache_context) prefixes.push_back({context_key, input});
  return prefixes;
}

void add_turn(ConversationResult& result, const CallUsage& usage) {
  result.last_turn = usage.tokens;
  result.tokens += result.last_turn;
  result.cache_written += usage.terms.cache_written;
  result.truncated = usage.terms.truncated;
}

/// The session is below 2^53, so that readers of JSON keep it exact, and 0 for an agent's usual caller.
std::uint64_t session_of(const Deployment& deployment, std::uint32_t timer_name) {
  return (deployment.instance + (timer_name ^ ModelCaller::kTimerName)) % (std::uint64_t{1} << 53);
}

}  // namespace

ModelCaller::ModelCaller(const CallerOptions& options, const Deployment& deployment, std::uint32_t timer_name)
    : options_(options),
      router_(options, deployment),
      timer_name_(timer_name),
      session_(session_of(deployment, timer_name)),
      seed_(deployment.seed),
      jitter_(Stream(seed_, "model backoff").child(deployment.roster.random_key(deployment.self)).child(session_)),
      contexts_(Stream(seed_, "model contexts").child(deployment.roster.random_key(deployment.self)).child(session_)) {
  for (const Group& group : deployment.roster.groups()) {
    if (group.protocol != ProtocolCatalog::built_in_name(kModelProvider)) continue;
    providers_.push_back(group.agents);
    providers_in_run_ += group.agents.count;
  }
}

std::uint32_t ModelCaller::add_choice(const FallbackOptions& choice, const Deployment& deployment) {
  return router_.add({choice.provider.value_or(options_.provider), choice.model}, deployment);
}

const ModelOptions* ModelCaller::model(std::string_view name) const {
  return name.empty() ? router_.choice(0).model : router_.choice(0).offer->find(name);
}

const ModelOptions* ModelCaller::first_model(const Conversation& conversation) const {
  return conversation.first_choice == 0 ? model(conversation.model) : router_.choice(conversation.first_choice).model;
}

const ModelOptions* ModelCaller::model_of(const Open& open, std::uint32_t route) const {
  return route == 0 ? first_model(open.conversation) : router_.choice(route).model;
}

const RecordedTokens* ModelCaller::recorded_tokens(const Conversation& conversation) const {
  const CallRecording& replies = router_.choice(conversation.first_choice).offer->replies;
  const bool replays = !conversation.replay_key.empty() && replies && replies.rows->has_tokens;
  const std::optional<std::size_t> reply = replays ? replies.find(conversation.replay_key) : std::nullopt;
  return reply ? &replies.rows->calls[*reply].tokens : nullptr;
}

std::vector<TokenUsage> ModelCaller::turns_of(const Conversation& conversation) const {
  static const CallRecording no_recording;
  const ModelOptions* first = first_model(conversation);
  std::vector<TokenUsage> turns = conversation.turns;
  if (turns.empty())
    turns = draw_turns(conversation.plan, first ? first->recording : no_recording, seed_, subject_of(conversation));

  for (std::size_t turn = 0; turn < turns.size(); turn++) {
    turns[turn].input += conversation.context_tokens;
    // The cached tokens can be part of the context.
    turns[turn].cached = std::max(turns[turn].cached, conversation.plan.cached_tokens);
    if (turn > 0 && conversation.plan.cache_context)
      turns[turn].cached = std::max(turns[turn].cached, turns[turn - 1].input);
    turns[turn].cached = std::min(turns[turn].cached, turns[turn].input);
  }

  if (const RecordedTokens* recorded = recorded_tokens(conversation))
    turns.back() = {recorded->input, recorded->cached, recorded->output};
  return turns;
}

ConversationEstimate ModelCaller::estimate(Conversation conversation) const {
  ConversationEstimate sum;
  const ModelOptions* first = first_model(conversation);
  if (!first) return sum;

  CallPlan& plan = conversation.plan;
  plan.turns = std::min<std::uint32_t>(plan.turns, plan.turns.cap.value_or(kTurnsMax));
  const auto add_time = [&sum](Duration time) {
    sum.duration = std::min(kLongestDuration, sum.duration + std::clamp(time, Duration::zero(), kLongestDuration));
  };

  const std::vector<TokenUsage> turns = turns_of(conversation);
  for (TokenUsage tokens : turns) {
    tokens.output = std::min(tokens.output, plan.max_tokens.value_or(tokens.output));
    const CallUsage usage{tokens,
                          {.cache_written = first->cache && plan.cache_context ? tokens.input - tokens.cached : 0}};
    sum.tokens += tokens;
    sum.cost += usage.valid() ? first->cost(usage) : Money::unlimited();
    add_time(first->mean_duration(tokens.output));
  }

  for (const Duration time : conversation.tool_times) add_time(time);
  if (conversation.tool_times.empty() && plan.tool_time) add_time(repeated(plan.tool_time->mean(), turns.size() - 1));
  return sum;
}

bool ModelCaller::has_keeper(const Conversation& conversation) const {
  const AgentId keeper = conversation.account_keeper;
  return conversation.account.key != 0 && keeper != kNobody &&
         std::ranges::none_of(providers_, [keeper](AgentRange group) { return group.contains(keeper); });
}

void ModelCaller::begin(const View& view, std::uint64_t key, Conversation conversation, Outbox& out) {
  cancel(view, key, out);
  conversation.turns = turns_of(conversation);
  if (conversation.tool_times.empty() && conversation.plan.tool_time)
    conversation.tool_times =
        draw_tool_times(conversation.plan, conversation.turns.size(), seed_, subject_of(conversation));

  out.emit(ConversationBegan{
      .session = session_,
      .conversation = ++conversations_,
      .task = conversation.task,
      .purpose = conversation.purpose,
      .request = conversation.request,
      .account = conversation.account,
      .budget = picos_of(conversation.plan.budget),
      .caller = timer_name_ ^ kTimerName,
      .caller_budget = picos_of(options_.budget),
      .account_keeper = has_keeper(conversation) ? std::optional(conversation.account_keeper) : std::nullopt,
      .part_of = conversation.part_of});

  ConversationResult result{.key = key, .context = conversation.context};
  if (result.context.key == 0) result.context.key = contexts_.at(conversations_) >> 11 | 1;
  numbers_[key] = conversations_;
  const auto at = open_.emplace_hint(open_.end(), conversations_, Open{std::move(conversation), std::move(result)});
  begin_attempt(view, at, out);
}

Money ModelCaller::cancel(const View&, std::uint64_t key, Outbox& out) {
  const auto number = numbers_.find(key);
  if (number == numbers_.end()) return {};
  const auto at = open_.find(number->second);
  if (at->second.wait == Wait::reply) abandon_call(at->second, CallResult::cancelled, out);
  finish(at, CallResult::cancelled, out);
  const Money cost = results_.back().cost;
  results_.pop_back();
  return cost;
}

std::optional<ConversationResult> ModelCaller::take_result() {
  if (results_.empty()) return std::nullopt;
  std::optional<ConversationResult> result(std::move(results_.front()));
  results_.pop_front();
  return result;
}

bool ModelCaller::handle(const View& view, const Input& input, Outbox& out) {
  if (const auto* fired = std::get_if<TimerFired>(&input)) {
    if (fired->key.name != timer_name_) return false;
    if (const auto at = open_.find(fired->key.id); at != open_.end()) on_timer(view, at, out);
    return true;
  }

  if (std::holds_alternative<Restarted>(input)) on_restart(view, out);
  const auto* message = std::get_if<Message>(&input);
  if (!message) return false;

  if (const auto* held = message->body->as<BudgetHeld>(); held && held->conversation.session == session_) {
    on_held(view, message->from, *held, out);
    return true;
  }
  if (const auto* chunk = message->body->as<ModelChunk>(); chunk && chunk->id.session == session_) {
    if (const auto at = awaiting(message->from, chunk->id); at != open_.end()) on_chunk(view, at, *chunk, out);
    return true;
  }

  const auto* reply = message->body->as<ModelReply>();
  const auto* refusal = message->body->as<ModelRefusal>();
  if (!reply && !refusal) return false;
  const CallId id = reply ? reply->id : refusal->id;
  if (id.session != session_) return false;
  if (const auto at = awaiting(message->from, id); at != open_.end()) {
    if (reply) {
      on_reply(view, at, *reply, out);
    } else {
      on_refusal(view, at, *refusal, out);
    }
  }
  return true;
}

ModelCaller::OpenMap::iterator ModelCaller::awaiting(AgentId from, CallId id) {
  const auto call = in_flight_.find(id.number);
  if (call == in_flight_.end()) return open_.end();
  const auto at = open_.find(call->second);
  return at->second.provider == from ? at : open_.end();
}

std::optional<std::uint32_t> ModelCaller::ready_route(const Open& open, std::uint32_t route, Time now) const {
  for (; route <= options_.fallbacks.size(); route++)
    if (const ModelOptions* chosen = model_of(open, route);
        !chosen || !router_.avoids(choice_of(open, route), chosen->name, now))
      return route;
  return std::nullopt;
}

bool ModelCaller::has_better_route(const Open& open, Time now) const {
  return router_.is_cooling(open.provider, model_of(open, open.route)->name, now) && ready_route(open, open.route, now);
}

void ModelCaller::begin_attempt(const View& view, OpenMap::iterator at, Outbox& out) {
  Open& open = at->second;
  const std::uint32_t route = ready_route(open, open.route, view.now).value_or(open.route);
  if (std::exchange(open.route, route) != route) open.retry = 0;
  open.wait = Wait::next_attempt;

  const ModelOptions* chosen = model_of(open, route);
  if (!chosen) return after_failure(view, at, CallResult::invalid, {}, out);
  open.provider = router_.select(choice_of(open, route), chosen->name,
                                 open.conversation.plan.cache_context ? open.result.context.provider : kNobody,
                                 open.retry > 0 ? open.provider : kNobody, view.now);
  continue_attempt(view, at, out);
}

ModelCall ModelCaller::call_of(const Open& open) const {
  const Conversation& conversation = open.conversation;
  const ModelOptions& chosen = *model_of(open, open.route);
  const bool last_turn = open.turn + 1 == conversation.turns.size();
  ModelCall call{.model = chosen.name,
                 .tokens = conversation.turns[open.turn],
                 .subject = subject_of(conversation),
                 .turn = open.turn,
                 .attempt = open.attempt,
                 .last_turn = last_turn,
                 .replay_key = last_turn ? conversation.replay_key : std::string(),
                 .account = has_keeper(conversation) ? BudgetAccount() : conversation.account};
  if (conversation.account_keeper == kNobody) call.account.limit /= providers_in_run_;

  CallTerms terms{.max_tokens = conversation.plan.max_tokens};
  TokenUsage& tokens = call.tokens;
  // A cache belongs to one model at one provider.
  const CachedContext& context = open.result.context;
  const bool has_context = context.provider == open.provider && context.model == chosen.name;
  if (chosen.cache) {
    tokens.cached = 0;
    terms.prefixes = cache_prefixes(conversation, context.key, tokens.input);
  } else if (!has_context && (open.turn > 0 || open.route > 0)) {
    tokens.cached = 0;
  } else if (has_context && open.turn == 0 && conversation.plan.cache_context &&
             !(last_turn && recorded_tokens(conversation))) {
    tokens.cached = std::min(tokens.input, std::max(tokens.cached, context.tokens));
  }

  const bool limited = chosen.limits.has_rate() || router_.choice(choice_of(open, open.route)).offer->limits.has_rate();
  if (last_turn && (limited || conversation.relay != RelayTerms{})) terms.relay = conversation.relay;
  if (terms.max_tokens || !terms.prefixes.empty() || terms.relay) call.terms = std::move(terms);
  return call;
}

// It is called again after each wait of the attempt, because other conversations may have used up a budget.
void ModelCaller::continue_attempt(const View& view, OpenMap::iterator at, Outbox& out) {
  Open& open = at->second;
  const bool paced = std::exchange(open.wait, Wait::next_attempt) == Wait::pace;
  ModelCall call = call_of(open);
  open.usage = call.usage();
  if (!open.usage.valid()) return after_failure(view, at, CallResult::too_large, {}, out);

  open.reserved = cost_at_most(*model_of(open, open.route), call);
  const Money total = open.result.cost + open.reserved;
  if (total > open.conversation.plan.budget.value_or(Money::unlimited()) ||
      committed_ + open.reserved > options_.budget.value_or(Money::unlimited()))
    return after_failure(view, at, CallResult::budget, {}, out);

  if (has_keeper(open.conversation) && total > open.held) {
    open.wait = Wait::budget;
    open.call = ++claims_;
    open.claiming_since = view.now;
    return repeat_claim(view, at, out);
  }

  const Time start = paced ? view.now : router_.reserve(open.provider, open.usage, view.now);
  if (start > view.now) return pause(view, at, Wait::pace, start - view.now, out);
  send_call(view, at, std::move(call), out);
}

void ModelCaller::send_call(const View& view, OpenMap::iterator at, ModelCall call, Outbox& out) {
  Open& open = at->second;
  open.result.cost += open.reserved;
  committed_ += open.reserved;

  open.result.calls++;
  open.result.model = call.model;
  open.result.allowances.clear();
  open.attempt++;

  open.wait = Wait::reply;
  open.call = ++calls_;
  in_flight_.emplace_hint(in_flight_.end(), open.call, at->first);
  call.id = {session_, open.call};

  out.emit(CallSent{.id = call.id,
                    .conversation = at->first,
                    .provider = open.provider,
                    .model = call.model,
                    .retry = open.retry,
                    .fallback = open.route,
                    .timeout = options_.timeout});
  out.send(open.provider, share(std::move(call)));
  set_timer(view, at, options_.timeout, out);
}

void ModelCaller::send_claim(OpenMap::iterator at, Money total, Outbox& out) {
  Open& open = at->second;
  open.claimed = std::max(open.claimed, total);
  out.send(open.conversation.account_keeper, share(BudgetClaim{.conversation = {session_, at->first},
                                                               .serial = open.call,
                                                               .account = open.conversation.account,
                                                               .total = total.picos}));
}

// A claim costs nothing, so it is repeated long before a call would be.
void ModelCaller::repeat_claim(const View& view, OpenMap::iterator at, Outbox& out) {
  constexpr Duration kWaitLeast = std::chrono::seconds(1), kWaitMost = std::chrono::seconds(8);
  Open& open = at->second;
  const Duration waited = view.now - open.claiming_since;
  if (waited >= options_.timeout) {
    open.wait = Wait::next_attempt;
    return after_failure(view, at, CallResult::timeout, {}, out);
  }
  send_claim(at, open.result.cost + open.reserved, out);
  set_timer(view, at, std::min(std::clamp(waited, kWaitLeast, kWaitMost), options_.timeout - waited), out);
}

void ModelCaller::on_held(const View& view, AgentId from, const BudgetHeld& held, Outbox& out) {
  const auto at = open_.find(held.conversation.number);
  if (at == open_.end()) return;
  Open& open = at->second;
  if (open.wait != Wait::budget || held.serial != open.call || from != open.conversation.account_keeper) return;

  open.held = {held.total};
  if (open.held >= open.result.cost + open.reserved) return continue_attempt(view, at, out);
  open.wait = Wait::next_attempt;
  after_failure(view, at, CallResult::budget, {}, out);
}

void ModelCaller::pause(const View& view, OpenMap::iterator at, Wait wait, Duration duration, Outbox& out) {
  at->second.wait = wait;
  out.emit(ConversationPaused{.session = session_,
                              .conversation = at->first,
                              .reason = std::string(wait == Wait::pace ? kPausedForPace : kPausedForTool),
                              .duration = duration});
  set_timer(view, at, duration, out);
}

void ModelCaller::set_timer(const View& view, OpenMap::iterator at, Duration after, Outbox& out) {
  at->second.due = view.now + after;
  out.set_timer({.name = timer_name_, .id = at->first}, after);
}

void ModelCaller::end_call(Open& open, CallResult result, Outbox& out) {
  out.emit(CallEnded{.id = {session_, open.call}, .result = std::string(name(result))});
  in_flight_.erase(open.call);
  open.wait = Wait::next_attempt;
}

// The reservation stays, because the provider may bill the call.
void ModelCaller::abandon_call(Open& open, CallResult why, Outbox& out) {
  out.send(open.provider, share(ModelCancel{.id = {session_, open.call}}));
  end_call(open, why, out);
}

void ModelCaller::release(Open& open, Money amount) {
  open.result.cost -= amount;
  committed_ -= amount;
}

void ModelCaller::on_reply(const View& view, OpenMap::iterator at, const ModelReply& reply, Outbox& out) {
  Open& open = at->second;
  if (reply.task != open.conversation.task) return;  // It answers another agent's call of the same number.
  end_call(open, CallResult::replied, out);
  ConversationResult& result = open.result;
  router_.note_reply(open.provider, result.model);
  if (reply.usage && reply.usage->valid()) {
    open.usage = *reply.usage;
    release(open, open.reserved - model_of(open, open.route)->cost(open.usage));
  }

  add_turn(result, open.usage);
  result.context.provider = open.provider;
  result.context.model = result.model;
  result.context.tokens = result.last_turn.input;

  if (++open.turn == open.conversation.turns.size()) {
    result.answer = reply.answer;
    result.accepted = reply.accepted;
    result.text = reply.text;
    if (reply.allowances) result.allowances = *reply.allowances;
    return finish(at, CallResult::replied, out);
  }

  open.route = open.retry = open.attempt = 0;
  const std::vector<Duration>& tools = open.conversation.tool_times;
  if (open.turn > tools.size() || tools[open.turn - 1] <= Duration::zero()) return begin_attempt(view, at, out);
  pause(view, at, Wait::next_attempt, std::min(tools[open.turn - 1], kLongestDuration), out);
}

void ModelCaller::on_chunk(const View& view, OpenMap::iterator at, const ModelChunk& chunk, Outbox& out) {
  Open& open = at->second;
  if (!open.conversation.relay || chunk.task != open.conversation.task || chunk.generated <= open.streamed ||
      chunk.generated > chunk.usage.tokens.output || !chunk.usage.valid())
    return;
  open.streamed = chunk.generated;
  out.emit(CallStreamed{.id = chunk.id, .generated = chunk.generated});
  set_timer(view, at, options_.timeout, out);

  ConversationResult expected = open.result;
  add_turn(expected, chunk.usage);
  expected.answer = chunk.answer;
  expected.text = chunk.text;
  expected.allowances = chunk.allowances;
  partial_ = {std::move(expected), chunk.generated};
}

void ModelCaller::on_refusal(const View& view, OpenMap::iterator at, const ModelRefusal& refusal, Outbox& out) {
  Open& open = at->second;
  const CallResult reason = is_refusal(refusal.reason) ? refusal.reason : CallResult::error;
  end_call(open, reason, out);
  release(open, open.reserved);

  if (refusal.allowances) open.result.allowances = *refusal.allowances;
  if (const auto& window = model_of(open, open.route)->context_window; window && reason == CallResult::too_large)
    open.result.allowances.push_back({.kind = reason, .limit = *window, .requested = open.usage.context()});

  if (is_transient(reason)) note_failure(view, open, out);
  after_failure(view, at, reason, refusal.retry_after, out);
}

void ModelCaller::on_timer(const View& view, OpenMap::iterator at, Outbox& out) {
  switch (at->second.wait) {
    case Wait::next_attempt: return begin_attempt(view, at, out);
    case Wait::budget: return repeat_claim(view, at, out);
    case Wait::pace:
      if (has_better_route(at->second, view.now)) return begin_attempt(view, at, out);
      return continue_attempt(view, at, out);
    case Wait::reply: break;
  }
  abandon_call(at->second, CallResult::timeout, out);
  note_failure(view, at->second, out);
  after_failure(view, at, CallResult::timeout, {}, out);
}

// The timers are gone, and the calls in flight have lost their connections.
void ModelCaller::on_restart(const View& view, Outbox& out) {
  for (auto next = open_.begin(); next != open_.end();) {
    const auto at = next++;
    if (at->second.wait == Wait::reply) {
      abandon_call(at->second, CallResult::error, out);
      after_failure(view, at, CallResult::error, {}, out);
    } else {
      set_timer(view, at, std::max(Duration::zero(), at->second.due - view.now), out);
    }
  }
}

void ModelCaller::note_failure(const View& view, const Open& open, Outbox& out) {
  if (!router_.note_failure(open.provider, open.result.model, view.now)) return;
  out.emit(ProviderAvoided{
      .provider = open.provider, .model = open.result.model, .duration = options_.cooldown.value_or(Duration())});
  if (options_.pace.has_rate()) reroute_paced(view, open.provider, out);
}

// When a cooldown begins, the calls that wait for their pace go to the next agent or fallback at once.
// The calls that stay take new times too, in their old order, so that the others leave no gaps.
void ModelCaller::reroute_paced(const View& view, AgentId provider, Outbox& out) {
  std::vector<OpenMap::iterator> waiting;
  for (auto at = open_.begin(); at != open_.end(); ++at)
    if (at->second.wait == Wait::pace && at->second.provider == provider) waiting.push_back(at);
  const auto moves = [&](OpenMap::iterator at) { return has_better_route(at->second, view.now); };
  if (std::ranges::none_of(waiting, moves)) return;

  std::ranges::sort(waiting, {}, [](OpenMap::iterator at) { return std::pair(at->second.due, at->first); });
  router_.release(provider, waiting.front()->second.due);
  for (const OpenMap::iterator at : waiting) {
    at->second.wait = Wait::next_attempt;
    if (moves(at)) {
      begin_attempt(view, at, out);
    } else {
      continue_attempt(view, at, out);
    }
  }
}

void ModelCaller::after_failure(const View& view, OpenMap::iterator at, CallResult why, std::optional<Duration> stated,
                                Outbox& out) {
  Open& open = at->second;
  if (open.streamed > 0) return finish(at, why, out);  // Another attempt cannot take back what was passed on.

  const bool moves_on = ready_route(open, open.route, view.now) > open.route;
  if (is_transient(why) && open.retry < options_.retries && !moves_on) {
    // A stated time says nothing about the next agent of a group.
    const bool obeys = stated && *stated > Duration::zero() && *stated <= options_.retry_after_cap &&
                       !router_.rotates(choice_of(open, open.route));
    set_timer(view, at, obeys ? *stated : backoff(open, at->first), out);
    open.retry++;
  } else if (open.route < options_.fallbacks.size()) {
    open.route++;
    open.retry = 0;
    begin_attempt(view, at, out);
  } else {
    open.result.retry_after = stated;
    finish(at, why, out);
  }
}

Duration ModelCaller::backoff(const Open& open, std::uint64_t number) const {
  const Duration wait = std::min(options_.backoff_cap, backed_off(options_.backoff, open.retry));
  const auto most = static_cast<std::uint64_t>(static_cast<double>(wait.count()) * options_.jitter.value());
  const auto shortened = static_cast<std::int64_t>(draw_below(jitter_.child(number).at(open.result.calls), most));
  return std::max(Duration(1), wait - Duration(shortened));
}

void ModelCaller::finish(OpenMap::iterator at, CallResult result, Outbox& out) {
  out.cancel_timer({.name = timer_name_, .id = at->first});
  if (Open& open = at->second; open.claimed > open.result.cost) {
    open.call = ++claims_;
    send_claim(at, open.result.cost, out);
  }

  out.emit(ConversationEnded{.session = session_, .conversation = at->first, .result = std::string(name(result))});
  at->second.result.result = result;
  numbers_.erase(at->second.result.key);
  results_.push_back(std::move(at->second.result));
  open_.erase(at);
}

}  // namespace conclave

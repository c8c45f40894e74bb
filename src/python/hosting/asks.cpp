#include "python/hosting/asks.hpp"

#include <array>
#include <string>
#include <vector>

#include "core/user_error.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "python/declarations/record_objects.hpp"
#include "python/declarations/records.hpp"
#include "python/guards/call_counts.hpp"
#include "python/loop/event_loop.hpp"
#include "python/natives/native_effects.hpp"

namespace conclave::python {

namespace {

/// A call without a timeout, which the warnings of a run describe if it never returns.
struct UntimedAsk {
  bool unanswered = false;  ///< the question has arrived, and has not been answered
  std::string warning{};    ///< set if its handler has returned without an answer
};
/// The calls of the current execution, by asker, receiver and number.
std::map<std::tuple<AgentId, AgentId, std::uint64_t>, UntimedAsk> untimed_asks;

UntimedAsk* find_untimed(AgentId asker, AgentId receiver, std::uint64_t number) {
  const auto found = untimed_asks.find({asker, receiver, number});
  return found == untimed_asks.end() ? nullptr : &found->second;
}

template <Literal Name>
Object ask_helper() {
  static Py member = Object::own(api.PyImport_ImportModule("conclave._components._asks"))[Name.text].release();
  return Object::borrow(member);
}

struct AskEnvelope {
  explicit AskEnvelope(Py envelope)
      : number(tuple_item(envelope, 0).as<std::uint64_t>()), body(tuple_item(envelope, 1)) {}
  std::uint64_t number;
  Object body;
};

/// Signs a body that needs it.
Object in_envelope(const Object& type, std::uint64_t number, Object body) {
  const DeclaredKind* kind = kind_of_class(body.get()->type);
  if (kind && kind->signed_on_send && body.attribute<"signature">().is_none()) body = sign_message(body.get());
  return new_record_object(type.get(), std::array{to_python(number).get(), body.get()});
}

/// If the receiver can share the object of the body, it also gets that of the envelope.
RecordPtr envelope_record(const Object& envelope) {
  std::shared_ptr<DeclaredRecord> record = declared_from_python(envelope.get());
  const RecordPtr& body = std::get<RecordPtr>(record->values.back().content);
  if (body && DeclaredKind::of(*body->type) && static_cast<const DeclaredRecord&>(*body).object)
    record->object = envelope;
  return record;
}

OpenQuestions& own_questions() {
  OpenQuestions* questions = current_step().questions;
  return questions ? *questions : throw UserError("only a protocol can answer ask()");
}

void send_answer(AgentId asker, std::uint64_t number, const Object& answer) {
  const Context& step = current_step();
  step.out->send(asker, envelope_record(in_envelope(ask_helper<"Answer">(), number, answer)));
  if (UntimedAsk* untimed = find_untimed(asker, step.self, number)) *untimed = {};
}

void answer_with_result(Py responder, AgentId asker, const AskEnvelope& ask, const Object& result) {
  if (is_instance(result.get(), ask_helper<"Record">().get())) {
    own_questions().take(asker, ask.body.get(), ask.number);
    return send_answer(asker, ask.number, result);
  }

  if (!result.is_none()) raise_exception(ask_helper<"wrong_answer">()(responder, asker, ask.body, result));

  const AgentId self = current_step().self;
  if (const UntimedAsk* untimed = find_untimed(asker, self, ask.number);
      untimed && untimed->unanswered && !ask.body.is_none())
    untimed_asks[{asker, self, ask.number}].warning =
        ask_helper<"missing_answer">()(responder, asker, ask.body).as<std::string>();
}

/// `handlers` is a dict by kind, and `fallback` may be None. Returns a coroutine if the handler does.
Object take_question(Py handlers, Py fallback, Py responder, Py sender, Py envelope) {
  const AskEnvelope ask(envelope);
  const auto asker = as<AgentId>(sender);
  own_questions().add(asker, ask.body, ask.number);
  if (UntimedAsk* untimed = find_untimed(asker, current_step().self, ask.number)) untimed->unanswered = true;
  if (ask.body.is_none()) return none();

  const DeclaredKind* kind = kind_of_class(ask.body.get()->type);
  count_input(*current_step().component, kind ? kind->name : known_record(ask.body.get())->type->name);

  Py own = api.PyDict_GetItem(handlers, ask.body.attribute<"_kind">().get());
  const Object handler = Object::borrow(own ? own : fallback);
  const Object result = handler.is_none() ? none() : handler(responder, sender, ask.body);

  if (is_coroutine(result.get())) return ask_helper<"_answer_later">()(responder, sender, envelope, result);
  answer_with_result(responder, asker, ask, result);
  return none();
}

void deliver_answer(AgentId sender, const AskEnvelope& answer) {
  const EventLoop* loop = current_step().loop;
  if (loop && !answer.body.is_none()) loop->asks.take_answer(sender, answer.number, answer.body.get());
}

void reply_to(AgentId asker, Py question, Py answer) {
  if (const std::optional<std::uint64_t> number = own_questions().take(asker, question, std::nullopt))
    return send_answer(asker, *number, Object::borrow(answer));
  current_step().out->send(asker, outgoing_record(answer));
}

/// Returns pairs of an asker and a receiver.
std::vector<std::pair<AgentId, AgentId>> unanswered_asks() {
  std::vector<std::pair<AgentId, AgentId>> found;
  for (const auto& [key, ask] : untimed_asks)
    if (ask.unanswered) found.emplace_back(std::get<0>(key), std::get<1>(key));
  return found;
}

std::vector<std::string> ask_warnings() {
  std::vector<std::string> found;
  for (const auto& [key, ask] : untimed_asks)
    if (!ask.warning.empty()) found.push_back(ask.warning);
  return found;
}

const bool registered =
    add_native<5>("take_question",
                  [](Arguments given) { return take_question(given[0], given[1], given[2], given[3], given[4]); }) &&
    add_native<3>("take_answer",
                  [](Arguments given) { deliver_answer(as<AgentId>(given[1]), AskEnvelope(given[2])); }) &&
    add_native<4>("answer",
                  [](Arguments given) {
                    answer_with_result(given[0], as<AgentId>(given[1]), AskEnvelope(given[2]),
                                       Object::borrow(given[3]));
                  }) &&
    add_native<3>("reply", [](Arguments given) { reply_to(receiver_of(given[0]), given[1], given[2]); }) &&
    add_native<0>("unanswered_asks", [](Arguments) { return unanswered_asks(); }) &&
    add_native<0>("ask_warnings", [](Arguments) { return ask_warnings(); }) &&
    add_native<0>("forget_asks", [](Arguments) { untimed_asks.clear(); });

}  // namespace

std::pair<std::uint64_t, Object> PendingAsks::begin(EventLoop& loop, Py receiver, Py question, Py timeout) {
  const std::uint64_t number = loop.new_number();
  const Object envelope = in_envelope(ask_helper<"Ask">(), number, Object::borrow(question));
  const AgentId to = receiver_of(receiver);
  current_step().out->send(to, envelope_record(envelope));

  const Object future = loop.create_private_future();
  std::optional<std::uint64_t> timer;
  if (timeout == api.none) {
    untimed_asks[{loop.agent(), to, number}] = {};
  } else {
    timer = loop.resolve_later(timeout, future);
  }
  pending_.emplace_hint(pending_.end(), number, Pending{to, future, timer});
  return {number, future};
}

void PendingAsks::take_answer(AgentId sender, std::uint64_t number, Py answer) const {
  const auto found = pending_.find(number);
  if (found != pending_.end() && found->second.receiver == sender) resolve_future(Object(found->second.future), answer);
}

void PendingAsks::end(EventLoop& loop, std::uint64_t number) {
  const auto ended = pending_.extract(number);
  if (!ended) return;

  const Pending& ask = ended.mapped();
  if (ask.timer) return loop.cancel_timer(*ask.timer);
  UntimedAsk* untimed = find_untimed(loop.agent(), ask.receiver, number);
  if (untimed && loop.is_closed() && !untimed->warning.empty()) {
    untimed->unanswered = false;  // the warning outlasts the agent
  } else {
    untimed_asks.erase({loop.agent(), ask.receiver, number});
  }
}

void PendingAsks::end_all(EventLoop& loop) {
  while (!pending_.empty()) end(loop, pending_.begin()->first);
}

void OpenQuestions::add(AgentId asker, const Object& question, std::uint64_t number) {
  numbers_.try_emplace({asker, question.get(), ++arrivals_}, number);
  by_arrival_.try_emplace(by_arrival_.end(), arrivals_, asker, question);

  if (by_arrival_.size() <= kCountMax) return;
  const auto& oldest = by_arrival_.begin()->second;
  take(oldest.first, oldest.second.get(), std::nullopt);
}

std::optional<std::uint64_t> OpenQuestions::take(AgentId asker, Py question, std::optional<std::uint64_t> number) {
  for (auto open = numbers_.lower_bound({asker, question, 0}); open != numbers_.end(); ++open) {
    const auto [its_asker, its_question, arrival] = open->first;
    if (its_asker != asker || its_question != question) break;
    if (number && *number != open->second) continue;
    const auto dropped_last = by_arrival_.extract(arrival);
    return numbers_.extract(open).mapped();
  }
  return std::nullopt;
}

}  // namespace conclave::python

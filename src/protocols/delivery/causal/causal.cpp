// Causal order: a message is handed over after all messages to the same receiver that its sender knew of when it sent
// it, by whomever they were sent, to one receiver or to many. Raynal, Schiper, Toueg, "The Causal Ordering Abstraction
// and a Simple Way to Implement It", Information Processing Letters 39, 1991.
//
//        A ------ m1 (slow) -------------------> C      m1 happened before m3, by way of B: C must get m1 first.
//        A -- m2 --> B -- m3 --> C                      Numbers of each pair alone cannot tell: A and B each send C
//        one.
//
// Everybody counts how many messages each has sent to whom, as far as it knows: sent[k, c], where c is one receiver or
// a whole range of them that k has written to at once. A message carries its sender's counts, itself included. Who
// receives it on c hands it over
//
//   when it is the next of its sender there           sent[i, c] = had[i, c] + 1
//   and no message that it depends on is missing      sent[k, d] <= had[k, d] for all others that reach the receiver
//
// and then knows what its sender knew. The dependencies so are transitive, and each receiver looks only at what was
// sent to itself.
//
// Where all write to all, one range is all there is, and the counts are a vector with an entry for each sender: that of
// Birman, Schiper, Stephenson, "Lightweight Causal and Atomic Group Multicast", ACM TOCS 9(3), 1991. Where each writes
// to one at a time, they are the matrix of the paper above. What a protocol does of either, it pays for: 20 bytes for
// each sender to a range, and 20 for each pair that has talked alone, n^2 in the worst case. That is
// `algorithm: matrix`. causal_sending.cpp describes `algorithm: acknowledged`, which keeps unicasts out of the counts.
//
// What is promised: causal order and no duplicates, between agents that have this layer and do not lie. Nothing may get
// lost: use it inside of `exactly_once`. What that gives up is declared gone, again and again until the receiver has
// it, for everything that depends on it would wait for ever. Who has lost its memory is told where each stream goes on;
// what it had written itself and nobody had yet is lost with it, and nobody waits for that once it has announced its
// restart (causal_recovery.cpp). Not promised: liveness with liars. A single agent that claims counts of messages that
// were never sent blocks all who hear of it; deterministic protocols cannot prevent that (Misra, Kshemkalyani,
// "Solvability of Byzantine Fault-Tolerant Causal Ordering", 2022). What waits is bounded by `buffer`: what finds no
// room is not acknowledged by the reliable layer outside, and comes again.

#include <algorithm>
#include <utility>

#include "core/clock.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/causal/causal_layer.hpp"
#include "protocols/delivery/label.hpp"

namespace conclave {

CausalLayer::CausalLayer(const Options& options, const Deployment& deployment)
    : options_(options),
      counts_unicasts_(options.algorithm.value_or(default_causal_algorithm(deployment)) == CausalAlgorithm::matrix),
      carries_unicasts_(options.algorithm.value_or(default_causal_algorithm(deployment)) == CausalAlgorithm::hybrid),
      audience_(deployment.instance > 0 ? causal_groups(deployment) : std::vector<AgentRange>()),
      knowledge_(deployment.self),
      high_water_("held for causes", options.buffer),
      unicasts_(deployment.self) {}

void CausalLayer::on_input(const View& view, const Input& input, Outbox& out) {
  if (std::holds_alternative<Start>(input)) begin(view, out);
  if (std::holds_alternative<Restarted>(input)) {  // timers went with the host
    if (has_undeclared()) out.set_timer(timer(kDeclare), options_.again);
    asking_ = false;
    ask_later(out);
    patience_armed_ = kNever;
  }
  const auto* message = std::get_if<Message>(&input);
  if (!message) {
    forward(view, input, out);
  } else if (message->from == view.self) {
    on_own(view, *message, out);
  } else {
    on_message(view, message->from, message->body, out);
  }
  release(view, out);
}

void CausalLayer::on_message(const View& view, AgentId from, const RecordPtr& message, Outbox& out) {
  const Record& body = *message;
  if (CausalHeader(body)) {
    on_envelope(view, from, message, out);
  } else if (const auto* permit = body.as<CausalPermit>()) {
    on_permit(view, from, *permit, out);
  } else if (const auto* receipt = body.as<CausalReceipt>()) {
    unicasts_.confirm(from, receipt->number, overdue_);
  } else if (const auto* retired = body.as<CausalRetired>()) {
    overdue_.retire_all(retired->counts);
  } else if (const auto* gone = body.as<CausalGone>()) {
    on_gone(view, {gone->to, gone->receivers, from}, *gone, out);
  } else if (body.as<CausalQuestion>()) {
    tell_life(from, out);
  } else if (const auto* life = body.as<CausalLife>()) {
    if (knowledge_.meet(from, life->began)) drain_all(view, out);
  } else if (const auto* restarted = body.as<CausalRestarted>()) {
    tell_life(from, out);
    if (knowledge_.meet(from, restarted->began)) drain_all(view, out);
  } else if (const auto* bulk = body.as<BulkEnvelope>(); bulk && bulk->body) {
    forward(view, Message{from, bulk->body}, out);
  } else {
    out.emit(refusal(from, body, kNoSuchLayer));
  }
}

void CausalLayer::on_timer(const View& view, TimerKey key, Outbox& out) {
  if (key.name == kAsk) ask(view, out);
  if (key.name == kDeclare) declare_again(view, out);
  if (key.name == kPatience) patience_armed_ = kNever;
  release(view, out);
}

// Receiving.

CausalPlace CausalLayer::place_of(const View& view, const CausalHeader& header, const CausalStream& stream) const {
  if (!header.compact()) return knowledge_.judge(header.sent(), header.shape(), stream);
  CausalPlace place{header.number(stream), knowledge_.had(stream) + 1};
  if (place.number > place.expected) place.missing = {stream, place.number - 1};
  header.each_dependency(stream, view.self, [&](const CausalNeed& need) {
    if (!place.missing && need.number > knowledge_.had(need.stream)) place.missing = need;
  });
  return place;
}

void CausalLayer::on_envelope(const View& view, AgentId from, const RecordPtr& envelope, Outbox& out) {
  const CausalHeader header(*envelope);
  if (header.shape() == 0) return out.emit(refusal(from, *envelope, "its counts are in no order"));
  if (knowledge_.meet_all(header.sent())) drain_all(view, out);
  const CausalStream stream = header.stream(from, view.self);
  const CausalPlace place = place_of(view, header, stream);
  const auto tell = [&](std::string_view kind) {
    out.emit(violation(kind, from, place.expected, place.number, conversation_of(*envelope)));
  };
  const auto queue = waiting_.empty() ? waiting_.end() : waiting_.find(stream);
  if (place.number < place.expected || (queue != waiting_.end() && queue->second.messages.contains(place.number)))
    return tell("duplicate");
  if (!place.missing) {
    hand_over(view, stream, place.number, envelope, out);
    return drain(view, stream, out);
  }
  if (held_ >= options_.buffer) return tell("beyond_window");
  Queue& own = waiting_[stream];
  if (own.messages.empty() || place.number < own.messages.begin()->first) own.missing = place.missing;
  own.messages.emplace(place.number,
                       Waiting{envelope, view.now, ++arrivals_, turns_.wait(view.self, out), true_time(view)});
  high_water_.reaches(++held_, from, out);
  ask_later(out);
  MessageHeld held;
  held.from = from;
  held.conversation = conversation_of(*envelope);
  held.expected = place.expected;
  held.received = place.number;
  held.position = held_;
  out.emit(std::move(held));
}

void CausalLayer::hand_over(const View& view, const CausalStream& stream, std::uint64_t number,
                            const RecordPtr& envelope, Outbox& out) {
  const CausalHeader header(*envelope);
  knowledge_.pass(stream, number, !header.compact() || !is_unicast(stream));
  knowledge_.learn(header.sent(), header.shape());
  if (header.compact()) learn_unicasts(view, stream, envelope, out);
  forward(view, Message{sender(stream), header.body()}, out);
}

/// Hands over what has waited for this stream: of all that can be, always what came first, until nothing can.
void CausalLayer::drain(const View& view, const CausalStream& progressed, Outbox& out) {
  if (waiting_.empty() && gone_.empty()) return;
  pass_over(progressed, out);
  wake(view, progressed, out);
  hand_over_ready(view, out);
}
/// The same after a new life of some agent has become known.
void CausalLayer::drain_all(const View& view, Outbox& out) {
  overdue_.forget_former_lives(knowledge_);
  // Messages of the former life go first, because they would stop pass_over().
  for (auto queue = waiting_.begin(); queue != waiting_.end();) queue = judge(view, queue, out);
  for (auto gone = gone_.begin(); gone != gone_.end();) pass_over(CausalStream(gone++->first), out);
  for (auto queue = waiting_.begin(); queue != waiting_.end();) queue = judge(view, queue, out);
  hand_over_ready(view, out);
}

void CausalLayer::hand_over_ready(const View& view, Outbox& out) {
  MessagesDrained drained;
  while (true) {
    auto first = waiting_.end();
    for (auto queue = waiting_.begin(); queue != waiting_.end(); ++queue)
      if (!queue->second.missing && (first == waiting_.end() || arrival(*queue) < arrival(*first))) first = queue;
    if (first == waiting_.end()) break;
    const CausalStream stream = first->first;
    const std::uint64_t number = first->second.messages.begin()->first;
    const Waiting next = take_first(view, first, out);
    drained.add(true_time(view) - next.truly_since);
    drained.from = sender(stream);
    hand_over(view, stream, number, next.envelope, out);
    pass_over(stream, out);
    judge(view, first, out);
    wake(view, stream, out);
  }
  if (drained.count > 0) out.emit(std::move(drained));
  if (!waiting_.empty()) return;
  asked_ = 0;
  if (std::exchange(asking_, false)) out.cancel_timer(timer(kAsk));
}
std::uint64_t CausalLayer::arrival(const Queues::value_type& queue) {
  return queue.second.messages.begin()->second.arrival;
}

/// Its queue may be left empty: judge() removes it then.
CausalLayer::Waiting CausalLayer::take_first(const View& view, Queues::iterator queue, Outbox& out) {
  const auto first = queue->second.messages.begin();
  Waiting taken = std::move(first->second);
  queue->second.messages.erase(first);
  held_--;
  turns_.had(view.self, taken.ticket, out);
  return taken;
}

/// Looks what the first of a queue waits for. Returns the queue after it.
CausalLayer::Queues::iterator CausalLayer::judge(const View& view, Queues::iterator queue, Outbox& out) {
  while (!queue->second.messages.empty()) {
    const CausalHeader header(*queue->second.messages.begin()->second.envelope);
    const CausalPlace place = place_of(view, header, queue->first);
    queue->second.missing = place.missing;
    if (place.number >= place.expected) return std::next(queue);
    // It is of a life that is over, and what it waited for will never come.
    const Waiting past = take_first(view, queue, out);
    out.emit(
        violation("stale_epoch", sender(queue->first), place.expected, place.number, conversation_of(*past.envelope)));
  }
  return waiting_.erase(queue);
}

/// A stream has gone on: looks again at those that waited for it.
void CausalLayer::wake(const View& view, const CausalStream& progressed, Outbox& out) {
  const std::uint64_t had = knowledge_.had(progressed);
  for (auto queue = waiting_.begin(); queue != waiting_.end();) {
    const std::optional<CausalNeed>& missing = queue->second.missing;
    const bool met = missing && missing->number <= had && missing->stream == progressed;
    queue = met ? judge(view, queue, out) : std::next(queue);
  }
}

namespace {

constexpr Assumption kCausalAssumptions[] = {
    {.condition = Assumed::reliable_links},
    {.condition = Assumed::honest_members, .reason = "the dependencies in headers are not verified"}};

const bool registered =
    LayerCatalog::add<CausalLayer>(
        {.name = "causal",
         .family = "delivery",
         .summary = "delivers a message after all messages that causally precede it",
         .about =
             "Each message names the undelivered messages on which it may depend, and the receiver buffers it until "
             "they have been delivered. Dependencies are transitive, and unicasts and multicasts can be mixed. "
             "Broadcasts need a vector clock with one count per sender. Unicasts need one count per pair with "
             "`algorithm: matrix`; with `algorithm: acknowledged` their header is bounded, but a message may wait for "
             "a round trip before it leaves; `algorithm: hybrid` waits only if its header is full. It does not "
             "tolerate loss, so use it inside `exactly_once`.",
         .example = "- { group: peer, count: 5, stack: [exactly_once, causal, traffic], traffic: { answers: 50% } }",
         .traits = {.reads = "nothing",
                    .stack = {.role = StackRole::order, .envelope = "causal"},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .assumptions = kCausalAssumptions}}) &&
    declare_rule_support("causal", {.causal = true}) &&
    declare_promises("causal", {.checks = "causal_order if stack is traffic|witness", .timers = "again, patience"}) &&
    declare_timers("causal", CausalLayer::timer_names());

}  // namespace
}  // namespace conclave

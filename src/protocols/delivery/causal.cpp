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
// each sender to a range, and 20 for each pair that has talked alone, n^2 in the worst case.
//
// What is promised: causal order and no duplicates, between agents that have this layer and do not lie. Nothing may get
// lost: use it inside of `exactly_once`. What that gives up is declared gone, again and again until the receiver has
// it, for everything that depends on it would wait for ever. Who has lost its memory is told where each stream goes on;
// what it had written itself and nobody had yet is lost with it, and nobody waits for that longer than until it is
// asked. Not promised: liveness with liars. A single agent that claims counts of messages that were never sent blocks
// all who hear of it; deterministic protocols cannot prevent that (Misra, Kshemkalyani, "Solvability of Byzantine
// Fault-Tolerant Causal Ordering", 2022). What waits is bounded by `buffer`: what finds no room is not acknowledged by
// the reliable layer outside, and comes again.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/memo.hpp"
#include "protocols/delivery/causal_counts.hpp"
#include "protocols/delivery/gone_numbers.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/layer_estimate.hpp"
#include "protocols/delivery/reports.hpp"
#include "protocols/delivery/turns.hpp"

namespace conclave {
namespace {

struct CausalEnvelope : RecordOf<CausalEnvelope> {
  static constexpr std::string_view kName = "causal_envelope";
  AgentId to = kNobody;
  std::uint32_t receivers = 0;  ///< 0: it counts as one message to each of its receivers alone
  CausalCounts sent;
  RecordPtr body;
  Memo<std::uint64_t> shape_memo{};  ///< not a field: it follows from them
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("receivers", self.receivers);
    field("sent", self.sent);
    field("body", self.body);
  }
  /// That of its counts; asked by each receiver, answered once.
  std::uint64_t shape() const {
    return shape_memo.get([this] { return shape_of(sent); });
  }
  /// The stream in which a receiver counts it.
  CausalStream stream(AgentId from, AgentId receiver) const {
    return receivers == 0 ? CausalStream{receiver, 1, from} : CausalStream{to, receivers, from};
  }
};

/// Messages of this stream of the sender will never come.
struct CausalGone : RecordOf<CausalGone> {
  static constexpr std::string_view kName = "causal_gone";
  AgentId to = kNobody;
  std::uint32_t receivers = 0;
  std::uint64_t first = 0;
  std::uint64_t below = 0;  ///< one more than the last
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("receivers", self.receivers);
    field("first", self.first);
    field("below", self.below);
  }
};

/// Others wait for this number of a stream of the receiver of this question: has it lost its memory?
struct CausalQuestion : RecordOf<CausalQuestion> {
  static constexpr std::string_view kName = "causal_question";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};

/// The answer if it has: its life began then, and nothing of a former one will come.
struct CausalLife : RecordOf<CausalLife> {
  static constexpr std::string_view kName = "causal_life";
  std::uint64_t began = 0;
  static void fields(auto& self, auto& field) { field("began", self.began); }
};

class Causal final : public Layer {
 public:
  struct Options {
    std::uint32_t buffer = 65'536;
    Duration again = std::chrono::seconds(1);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("buffer", &Options::buffer,
                   "maximum number of messages buffered until their causes arrive; further ones are refused and sent "
                   "again",
                   {.least = 1, .most = 1u << 20})
              .add("again", &Options::again,
                   "wait before an undelivered notice of a given-up message is repeated, or a sender is asked about a "
                   "missing message; questions back off. If not given, it is raised to two round trips",
                   {.least = Duration(1)});
      return table;
    }
  };
  Causal(const Options& options, const Deployment& deployment)
      : options_(options), knowledge_(deployment.self), high_water_("held for causes", options.buffer) {}

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_again(options.again, deployment, derivation);
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) begin(view);
    if (std::holds_alternative<Restarted>(input)) {  // timers went with the host
      if (!undeclared_.empty()) out.set_timer(timer(kDeclare), options_.again);
      asking_ = false;
      ask_later(out);
    }
    const auto* message = std::get_if<Message>(&input);
    if (!message) return forward(view, input, out);
    const AgentId from = message->from;
    const Record& body = *message->body;
    if (from == view.self) return on_own(view, *message, out);
    if (const auto* envelope = body.as<CausalEnvelope>(); envelope && envelope->body) {
      on_envelope(view, from, std::static_pointer_cast<const CausalEnvelope>(message->body), out);
    } else if (const auto* gone = body.as<CausalGone>()) {
      on_gone(view, {gone->to, gone->receivers, from}, *gone, out);
    } else if (const auto* question = body.as<CausalQuestion>()) {
      if (question->number <= epoch_) tell_life(from, out);
    } else if (const auto* life = body.as<CausalLife>()) {
      if (knowledge_.meet(from, life->began)) drain_all(view, out);
    } else if (const auto* bulk = body.as<BulkEnvelope>(); bulk && bulk->body) {
      forward(view, Message{from, bulk->body}, out);
    } else {
      out.emit(refusal(from, body, kNoSuchLayer));
    }
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* transfer = std::get_if<Transfer>(&wanted)) return transfer_in_bulk(*transfer, out);
    const auto* send = std::get_if<Send>(&wanted);
    if (!send || to_itself(*send, view.self)) return out.put(wanted);
    auto envelope = std::make_shared<CausalEnvelope>();
    if (send->to.as_list()) {
      send->to.each(view.self, [&](AgentId to, std::uint32_t) { knowledge_.send({to, 1, view.self}, epoch_); });
    } else {
      envelope->to = send->to.as_range().first;
      envelope->receivers = send->to.as_range().count;
      knowledge_.send({envelope->to, envelope->receivers, view.self}, epoch_);
    }
    envelope->sent = knowledge_.sent();
    envelope->body = send->body;
    out.put(Send{send->to, std::move(envelope)});
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (key.name == kAsk) return ask(view, out);
    for (const auto& [name, ranges] : std::exchange(undeclared_, {}))
      ranges.each([&, &lane = name](std::uint64_t first, std::uint64_t below) {
        declare_gone(lane.first, lane.second, first, below, out);
      });
  }

 private:
  enum Timer : std::uint32_t { kDeclare, kAsk };
  using EnvelopePtr = std::shared_ptr<const CausalEnvelope>;

  struct Waiting {
    EnvelopePtr envelope;
    Time since;
    std::uint64_t arrival = 0;  ///< in the order in which they came
    std::uint64_t ticket = 0;
  };
  /// What waits of one stream. Only the first can be next.
  struct Queue {
    std::map<std::uint64_t, Waiting> messages;  ///< by number; not empty
    std::optional<CausalNeed> missing;          ///< what the first waits for
  };
  using Queues = std::map<CausalStream, Queue>;
  static AgentId sender(const CausalStream& stream) { return std::get<2>(stream); }

  void begin(const View& view) {
    epoch_ = static_cast<std::uint64_t>(nanoseconds(view.now));
    knowledge_.meet(view.self, epoch_);
  }

  // Receiving.

  void on_envelope(const View& view, AgentId from, const EnvelopePtr& envelope, Outbox& out) {
    if (envelope->shape() == 0) return out.emit(refusal(from, *envelope, "its counts are in no order"));
    if (knowledge_.meet_all(envelope->sent)) drain_all(view, out);
    const CausalStream stream = envelope->stream(from, view.self);
    const CausalPlace place = knowledge_.judge(envelope->sent, envelope->shape(), stream);
    const auto tell = [&](std::string_view kind) {
      out.emit(violation(kind, from, place.expected, place.number, conversation_of(*envelope)));
    };
    const auto queue = waiting_.empty() ? waiting_.end() : waiting_.find(stream);
    if (place.number < place.expected || (queue != waiting_.end() && queue->second.messages.contains(place.number)))
      return tell("duplicate");
    if (!place.missing) {
      hand_over(view, stream, place.number, *envelope, out);
      return drain(view, stream, out);
    }
    if (held_ >= options_.buffer) return tell("beyond_window");
    Queue& own = waiting_[stream];
    if (own.messages.empty() || place.number < own.messages.begin()->first) own.missing = place.missing;
    own.messages.emplace(place.number, Waiting{envelope, view.now, ++arrivals_, turns_.wait(view.self, out)});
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

  void hand_over(const View& view, const CausalStream& stream, std::uint64_t number, const CausalEnvelope& envelope,
                 Outbox& out) {
    knowledge_.pass(stream, number);
    knowledge_.learn(envelope.sent, envelope.shape());
    forward(view, Message{sender(stream), envelope.body}, out);
  }

  /// Hands over what has waited for this stream: of all that can be, always what came first, until nothing can.
  void drain(const View& view, const CausalStream& progressed, Outbox& out) {
    if (waiting_.empty() && gone_.empty()) return;
    pass_over(progressed, out);
    wake(view, progressed, out);
    hand_over_ready(view, out);
  }
  void drain_all(const View& view, Outbox& out) {
    for (auto queue = waiting_.begin(); queue != waiting_.end();) queue = judge(view, queue, out);
    hand_over_ready(view, out);
  }

  void hand_over_ready(const View& view, Outbox& out) {
    MessagesDrained drained;
    while (true) {
      auto first = waiting_.end();
      for (auto queue = waiting_.begin(); queue != waiting_.end(); ++queue)
        if (!queue->second.missing && (first == waiting_.end() || arrival(*queue) < arrival(*first))) first = queue;
      if (first == waiting_.end()) break;
      const CausalStream stream = first->first;
      const std::uint64_t number = first->second.messages.begin()->first;
      const Waiting next = take_first(view, first, out);
      drained.count++;
      drained.waited += view.now - next.since;
      drained.from = sender(stream);
      hand_over(view, stream, number, *next.envelope, out);
      pass_over(stream, out);
      judge(view, first, out);
      wake(view, stream, out);
    }
    if (drained.count > 0) out.emit(std::move(drained));
    if (!waiting_.empty()) return;
    asked_ = 0;
    if (std::exchange(asking_, false)) out.cancel_timer(timer(kAsk));
  }
  static std::uint64_t arrival(const Queues::value_type& queue) {
    return queue.second.messages.begin()->second.arrival;
  }

  /// Its queue may be left empty: judge() removes it then.
  Waiting take_first(const View& view, Queues::iterator queue, Outbox& out) {
    const auto first = queue->second.messages.begin();
    Waiting taken = std::move(first->second);
    queue->second.messages.erase(first);
    held_--;
    turns_.had(view.self, taken.ticket, out);
    return taken;
  }

  /// Looks what the first of a queue waits for. Returns the queue after it.
  Queues::iterator judge(const View& view, Queues::iterator queue, Outbox& out) {
    while (!queue->second.messages.empty()) {
      const CausalEnvelope& envelope = *queue->second.messages.begin()->second.envelope;
      const CausalPlace place = knowledge_.judge(envelope.sent, envelope.shape(), queue->first);
      queue->second.missing = place.missing;
      if (place.number >= place.expected) return std::next(queue);
      // It is of a life that is over, and what it waited for will never come.
      const Waiting past = take_first(view, queue, out);
      out.emit(violation("stale_epoch", sender(queue->first), place.expected, place.number,
                         conversation_of(*past.envelope)));
    }
    return waiting_.erase(queue);
  }

  /// A stream has gone on: looks again at those that waited for it.
  void wake(const View& view, const CausalStream& progressed, Outbox& out) {
    const std::uint64_t had = knowledge_.had(progressed);
    for (auto queue = waiting_.begin(); queue != waiting_.end();) {
      const std::optional<CausalNeed>& missing = queue->second.missing;
      const bool met = missing && missing->number <= had && missing->stream == progressed;
      queue = met ? judge(view, queue, out) : std::next(queue);
    }
  }

  // What will never come.

  void on_gone(const View& view, const CausalStream& stream, const CausalGone& gone, Outbox& out) {
    if (!CausalCount{gone.to, gone.receivers, sender(stream)}.reaches(view.self))
      return out.emit(refusal(sender(stream), gone, "it is about messages to others"));
    GoneNumbers& ranges = gone_[stream];
    const std::uint64_t expected = knowledge_.had(stream) + 1;
    if (gone.first > expected && gone_.size() + ranges.size() > options_.buffer)  // what is next always has room
      return out.emit(violation("beyond_window", sender(stream), expected, gone.first));
    ranges.add(gone.first, gone.below);
    drain(view, stream, out);
  }

  /// Passes over what is next and gone. What has come of it nevertheless is handed over.
  void pass_over(const CausalStream& stream, Outbox& out) {
    const auto gone = gone_.find(stream);
    if (gone == gone_.end()) return;
    const std::uint64_t next = knowledge_.had(stream) + 1;
    std::uint64_t below = gone->second.past(next);
    if (const auto queue = waiting_.find(stream); queue != waiting_.end() && !queue->second.messages.empty())
      below = std::min(below, queue->second.messages.begin()->first);
    if (gone->second.empty()) gone_.erase(gone);
    if (below <= next) return;
    knowledge_.pass(stream, below - 1);
    GapSkipped gap;
    gap.from = sender(stream);
    gap.first = next;
    gap.last = below - 1;
    gap.reason = "its sender has given it up";
    out.emit(std::move(gap));
  }

  void declare_gone(AgentId to, const CausalStream& stream, std::uint64_t first, std::uint64_t below,
                    Outbox& out) const {
    CausalGone gone;
    gone.to = std::get<0>(stream);
    gone.receivers = std::get<1>(stream);
    gone.first = first;
    gone.below = below;
    out.send(to, share(std::move(gone)));
  }
  void declare_later(AgentId to, const CausalStream& stream, std::uint64_t first, std::uint64_t below, Outbox& out) {
    if (undeclared_.empty()) out.set_timer_after_send(timer(kDeclare), options_.again);
    undeclared_[{to, stream}].add(first, below);
  }

  // What layers outside have to say.

  void on_own(const View& view, const Message& message, Outbox& out) {
    if (const auto* notice = message.body->as<DeliveryNotice>()) return on_notice(view, *notice, out);
    if (const auto* forgotten = message.body->as<DeliveryForgotten>()) return on_forgotten(view, *forgotten, out);
    if (!turns_.hear(*message.body)) forward(view, message, out);
  }

  /// What was given up is declared gone: at once, as others wait for it, or later when there was no room, or when a
  /// declaration has been given up as well.
  void on_notice(const View& view, const DeliveryNotice& notice, Outbox& out) {
    const bool lost = notice.state != "delivered";
    if (const auto* gone = notice.body->as<CausalGone>()) {
      if (lost) declare_later(notice.to, {gone->to, gone->receivers, view.self}, gone->first, gone->below, out);
      return;
    }
    if (notice.body->as<CausalQuestion>() || notice.body->as<CausalLife>()) return;  // it will be asked again
    const auto* envelope = notice.body->as<CausalEnvelope>();
    if (!envelope) return forward(view, Message{view.self, share(notice)}, out);
    const CausalStream stream = envelope->stream(view.self, notice.to);
    const std::uint64_t number = count_of(envelope->sent, stream);
    if (lost && notice.attempts > 0) declare_gone(notice.to, stream, number, number + 1, out);
    if (lost && notice.attempts == 0) declare_later(notice.to, stream, number, number + 1, out);
    forward(view, Message{view.self, unwrapped(notice, envelope->body)}, out);
  }

  /// A receiver that has lost its memory waits in each stream for its beginning.
  void on_forgotten(const View& view, const DeliveryForgotten& forgotten, Outbox& out) {
    std::map<CausalStream, std::vector<std::uint64_t>> awaited;
    for (const RecordPtr& body : forgotten.awaited)
      if (const auto* envelope = body->as<CausalEnvelope>()) {
        const CausalStream stream = envelope->stream(view.self, forgotten.to);
        awaited[stream].push_back(count_of(envelope->sent, stream));
      }
    for (const CausalCount& count : knowledge_.sent())
      if (count.from == view.self && count.reaches(forgotten.to))
        each_gap(awaited[count.stream()], epoch_ + 1, count.count, [&](std::uint64_t first, std::uint64_t below) {
          declare_gone(forgotten.to, count.stream(), first, below, out);
        });
  }

  // Asking. What is missing is usually on its way; but if its sender has lost its memory, or this agent has, nobody
  // brings it before somebody writes.

  void ask_later(Outbox& out) {
    if (asking_ || waiting_.empty() || !turns_.carried()) return;
    asking_ = true;
    out.set_timer_after_send(timer(kAsk), repeated(options_.again, 1u << std::min(asked_++, kPatienceDoubled)));
  }
  void ask(const View& view, Outbox& out) {
    std::set<CausalStream> asked;
    for (const auto& [stream, queue] : waiting_) {
      const bool long_since = queue.messages.begin()->second.since + options_.again <= view.now;
      if (!long_since || !queue.missing || !asked.insert(queue.missing->stream).second) continue;
      CausalQuestion question;
      question.number = queue.missing->number;
      out.send(sender(queue.missing->stream), share(std::move(question)));
    }
    asking_ = false;
    ask_later(out);
  }
  void tell_life(AgentId to, Outbox& out) const {
    CausalLife life;
    life.began = epoch_;
    out.send(to, share(std::move(life)));
  }

  const Options options_;
  std::uint64_t epoch_ = 0;
  CausalKnowledge knowledge_;
  Queues waiting_;
  std::uint64_t held_ = 0;  ///< messages in waiting_
  std::uint64_t arrivals_ = 0;
  Turns turns_;
  std::map<CausalStream, GoneNumbers> gone_;                            ///< that will never come, until their turn
  std::map<std::pair<AgentId, CausalStream>, GoneNumbers> undeclared_;  ///< gone, to be said to this receiver
  bool asking_ = false;                                                 ///< the timer for questions is set
  std::uint32_t asked_ = 0;                                             ///< times since nothing waited
  HighWater high_water_;
};

const bool registered = LayerCatalog::add<Causal>(
    {.name = "causal",
     .family = "delivery",
     .summary = "delivers a message after all messages that causally precede it",
     .about = "Each message carries its sender's count of who has sent how many messages to whom. The receiver buffers "
              "it until its causal predecessors have been delivered. Dependencies are transitive, and unicasts and "
              "multicasts can be mixed. Broadcasts need a vector clock with one count per sender; unicasts need one "
              "count per pair. It does not tolerate loss, so use it inside `exactly_once`.",
     .example = "- { group: peer, count: 5, stack: [exactly_once, causal, traffic], traffic: { answers: 50% } }"});

}  // namespace
}  // namespace conclave

// Order by dependencies: a message is handed over after those that it names as required, and waits for no others. The
// most partial of the orders: where most messages are independent, a lost one holds up only what needs it.
//
// A message names earlier ones of its author by their true names. The layer numbers messages to each receiver, and
// translates: what was not for this receiver is none of its business, and what is too long ago to be remembered by name
// (`history`) becomes "everything up to there", so that a dependency is never dropped.
//
//   sender                                               receiver
//     |-- 1 ------X                                         |
//     |-- 2, requires 1 ----------------------------------->|  held: 1 is missing
//     |-- 3 ----------------------------------------------->|  handed over: it needs nothing
//     |-- 1 again, by the reliable layer outside ---------->|  handed over, and 2 after it
//
// Nothing may get lost: use it inside of `exactly_once`. What that gives up is declared gone, and so is to a receiver
// that has lost its memory what it had. With `after_dead_letter: hold` or `give_up`, a dead letter is never declared
// gone, so no message that requires it is delivered.

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/copies.hpp"
#include "protocols/delivery/declarations.hpp"
#include "protocols/delivery/dedup_window.hpp"
#include "protocols/delivery/detail/inner_order.hpp"
#include "protocols/delivery/flat_table.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/layer_estimate.hpp"
#include "protocols/delivery/ordered/dag_envelope.hpp"
#include "protocols/delivery/positions.hpp"
#include "protocols/delivery/reports.hpp"
#include "protocols/delivery/sequence_buffer.hpp"
#include "protocols/delivery/stack_checks.hpp"
#include "protocols/delivery/turns.hpp"
#include "words/delivery/policy_events.hpp"

namespace conclave {
namespace {

/// Numbers beyond the low watermark that a receiver tells apart, unless its `buffer` is larger.
constexpr std::uint32_t kWindow = 65'536;

using DagEnvelopePtr = std::shared_ptr<const DagEnvelope>;

class Dag final : public Layer {
 public:
  struct Options {
    std::uint32_t buffer = 65'536;
    std::uint32_t history = 256;
    Duration again = std::chrono::seconds(1);
    AfterDeadLetter after_dead_letter = AfterDeadLetter::skip;
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .add("buffer", &Options::buffer,
                                         "maximum number of messages buffered per sender until their dependencies "
                                         "arrive; further ones are refused and sent again. If not given, it is raised "
                                         "to hold all that the workloads offer",
                                         {.least = 1, .most = kOrderBufferMax})
                                    .derived()
                                    .add("history", &Options::history,
                                         "recent messages per receiver that can be named as dependencies; a dependency "
                                         "on an older one covers all older ones",
                                         {.least = 1, .most = 1u << 20})
                                    .add("again", &Options::again,
                                         "wait before an undelivered notice of a given-up message is repeated. If not "
                                         "given, it is raised to two round trips",
                                         {.least = Duration(1)})
                                    .derived()
                                    .add("after_dead_letter", &Options::after_dead_letter, kAfterDeadLetterMeaning);
      return table;
    }
  };
  Dag(const Options& options, const Deployment& deployment)
      : options_(options),
        restarted_with_inner_order_(restarts_with_inner_order(deployment)),
        declarations_(options.again, options.after_dead_letter),
        high_water_("held for requirements", options.buffer) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_dead_letter_policy(options.after_dead_letter, deployment, written, diagnostics);
  }
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_again(options.again, deployment, derivation);
    derive_order_buffer(options.buffer, deployment, derivation);
    note_unused_dead_letter_policy(options.after_dead_letter, deployment, derivation);
    if (!rules_ask_for(deployment.estimate, deployment.group, MessageOrder::partial))
      note_unlabelled_messages(deployment, "", "lets each message wait for all earlier ones",
                               "{ id: number, after: needs }", derivation);
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) {
      life_ = static_cast<std::uint64_t>(nanoseconds(true_time(view)));
      declarations_.begin(epoch_ = positions_.epoch(life_));
    }
    if (std::holds_alternative<Restarted>(input)) declarations_.restart(timer(0), out);
    const auto* message = std::get_if<Message>(&input);
    if (!message) return forward(view, input, out);
    if (message->from == view.self) return on_own(view, *message, out);
    const Record& body = *message->body;
    if (const auto* envelope = body.as<DagEnvelope>(); envelope && envelope->body) {
      on_envelope(view, message->from, std::static_pointer_cast<const DagEnvelope>(message->body), out);
    } else if (const auto* gone = body.as<SequencedSkip>()) {
      on_gone(view, message->from, *gone, out);
    } else if (const auto* dead = body.as<SequencedDiscard>()) {
      on_discard(view, message->from, *dead, out);
    } else if (const auto* bulk = body.as<BulkEnvelope>(); bulk && bulk->body) {
      forward(view, Message{message->from, bulk->body}, out);
    } else {
      out.emit(refusal(message->from, body, kNoSuchLayer));
    }
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* transfer = std::get_if<Transfer>(&wanted)) return transfer_in_bulk(*transfer, out);
    const auto* send = std::get_if<Send>(&wanted);
    if (!send || to_itself(*send, view.self)) return out.put(wanted);
    if (skips_order(*send->body)) return send_in_bulk(*send, out);
    inner_order_.note_sent(*send->body);
    const LabelView label = label_of(*send->body);
    const auto wrap = [&](Key key) {
      auto envelope = std::make_shared<DagEnvelope>();
      envelope->epoch = epoch_;
      envelope->sequence = key.sequence;
      envelope->all_up_to = key.all_up_to;
      envelope->requires_before = std::move(key.requires_before);
      envelope->body = send->body;
      return envelope;
    };
    if (send->to.is_one()) return out.send(send->to.only(), wrap(number(view.self, send->to.only(), label, out)));
    copies_.clear();
    send->to.each(view.self, [&](AgentId to, std::uint32_t) { copies_.add(to, number(view.self, to, label, out)); });
    copies_.send(
        *send, true, [&](const Key& key, AgentId) { return wrap(key); }, out);
  }

  void on_timer(const View&, TimerKey, Outbox& out) override { declarations_.say_again(out); }

 private:
  /// What the copies of one message differ in.
  struct Key {
    std::uint64_t sequence = 0;
    std::uint64_t all_up_to = 0;
    std::vector<std::uint64_t> requires_before;
    auto operator<=>(const Key&) const = default;
  };
  struct Outgoing {
    std::uint64_t last = 0;
    SequenceBuffer<std::uint64_t> named;  ///< how their author numbered the latest: ascending
    std::uint64_t forgotten = 0;          ///< the highest name that has left `named`
  };
  struct Waiting {
    DagEnvelopePtr envelope;
    Time since;
    std::uint64_t ticket = 0;
  };
  struct Incoming {
    std::uint64_t epoch = 0;
    DedupWindow had;  ///< handed over, or gone
    std::map<std::uint64_t, Waiting> waiting;
    std::map<std::uint64_t, std::vector<std::uint64_t>> needed;  ///< by number, those that wait for it first
    GoneNumbers discarded{};  ///< in `had`, but their dependants must not be delivered
  };

  /// Numbers a message for one receiver, and says what it requires by number.
  Key number(AgentId self, AgentId to, const LabelView& label, Outbox& out) {
    Outgoing& stream = outgoing_.get(index(to), [] { return Outgoing(); });
    Key key{.sequence = ++stream.last, .all_up_to = 0, .requires_before = {}};
    positions_.store(self, {StoredSet::numbered, to, 0, epoch_, key.sequence, key.sequence + 1}, out);
    SequenceBuffer<std::uint64_t>& named = stream.named;
    const std::uint64_t before = named.empty() ? 0 : named[named.next() - 1];
    // Without a label it is ordered after everything, rather than not at all.
    if (!label.dependencies) key.all_up_to = key.sequence - 1;
    if (label.dependencies)
      for (const MessageName& required : *label.dependencies) {
        const bool own = required.author == self && required.life == life_;
        const std::uint64_t known = own ? find(named, required.number) : 0;
        // A message for another receiver must not tie this one to unrelated dead letters, which are never skipped.
        const bool for_another = own && known == 0 && required.number > stream.forgotten;
        if (for_another && options_.after_dead_letter != AfterDeadLetter::skip) continue;
        known > 0 ? key.requires_before.push_back(known) : void(key.all_up_to = named.first() - 1);
      }
    named.push(label.number != 0 ? label.number : before);
    if (named.size() > options_.history) {
      stream.forgotten = named[named.first()];
      named.pop();
    }
    return key;
  }
  /// The position of a name among those that are remembered, or 0.
  static std::uint64_t find(const SequenceBuffer<std::uint64_t>& named, std::uint64_t name) {
    std::uint64_t first = named.first(), end = named.next();
    while (first < end) {
      const std::uint64_t middle = first + (end - first) / 2;
      named[middle] < name ? first = middle + 1 : end = middle;
    }
    return named.contains(first) && named[first] == name ? first : 0;
  }

  // Receiving.

  /// What has come from an agent; nullptr if the message is of a former life of it.
  Incoming* enter(AgentId from, std::uint64_t epoch, const Record& message, Outbox& out) {
    const auto begin = [&] { return empty_stream(epoch); };
    Incoming& stream = incoming_.get(index(from), begin);
    if (epoch > stream.epoch) stream = begin();
    if (epoch == stream.epoch) return &stream;
    out.emit(violation("stale_epoch", from, stream.epoch, epoch, conversation_of(message)));
    return nullptr;
  }

  void on_envelope(const View& view, AgentId from, const DagEnvelopePtr& envelope, Outbox& out) {
    Incoming* stream = enter(from, envelope->epoch, *envelope, out);
    if (!stream) return;
    const std::uint64_t sequence = envelope->sequence;
    const std::uint64_t next = stream->had.low() + 1;
    const auto tell = [&](std::string_view kind) {
      out.emit(violation(kind, from, next, sequence, conversation_of(*envelope)));
    };
    const auto judged = stream->had.judge(sequence);
    if (judged == DedupWindow::Verdict::duplicate || stream->waiting.contains(sequence)) return tell("duplicate");
    if (judged == DedupWindow::Verdict::beyond) return tell("beyond_window");
    if (joins_at(*stream, *envelope)) pass_over(from, *stream, 1, sequence, out);
    const std::uint64_t missing = first_missing(*stream, *envelope);
    if (!missing) {
      hand_over(view, from, *stream, *envelope, out);
      return drain(view, from, *stream, sequence, sequence + 1, out);
    }
    if (stream->waiting.size() >= options_.buffer) return tell("beyond_window");
    stream->waiting.emplace(sequence, Waiting{envelope, true_time(view), turns_.wait(view.self, out)});
    stream->needed[missing].push_back(sequence);
    high_water_.reaches(stream->waiting.size(), from, out);
    MessageHeld held;
    held.from = from;
    held.conversation = conversation_of(*envelope);
    held.expected = next;
    held.received = sequence;
    held.position = stream->waiting.size();
    out.emit(std::move(held));
  }

  /// Inside another ordering layer, a receiver that has lost its state continues at the first message that would wait.
  bool joins_at(const Incoming& stream, const DagEnvelope& envelope) const {
    return restarted_with_inner_order_ && !turns_.carried() && envelope.epoch < life_ && stream.had.low() == 0 &&
           stream.waiting.empty() && first_missing(stream, envelope) != 0;
  }

  /// The first number that a message requires and that is neither had nor gone; 0 if there is none.
  static std::uint64_t first_missing(const Incoming& stream, const DagEnvelope& envelope) {
    if (stream.had.low() < envelope.all_up_to) return stream.had.low() + 1;
    for (const std::uint64_t required : envelope.requires_before)
      if (stream.had.judge(required) != DedupWindow::Verdict::duplicate) return required;
    return envelope.required_among(stream.discarded);
  }

  void hand_over(const View& view, AgentId from, Incoming& stream, const DagEnvelope& envelope, Outbox& out) {
    const std::uint64_t sequence = envelope.sequence;
    stream.had.mark(sequence);
    positions_.store(view.self, {StoredSet::passed, from, 0, stream.epoch, sequence, sequence + 1}, out);
    if (!positions_.defer(view.self, from, envelope.body, out)) forward(view, Message{from, envelope.body}, out);
  }

  /// Hands over what has waited for the numbers from `first` to one less than `below`. Requirements point backwards, so
  /// what becomes ready is ahead of what made it so.
  void drain(const View& view, AgentId from, Incoming& stream, std::uint64_t first, std::uint64_t below, Outbox& out) {
    if (stream.waiting.empty()) return;
    std::set<std::uint64_t> candidates;
    const auto wake = [&](std::uint64_t from_number, std::uint64_t to_number) {
      auto next = stream.needed.lower_bound(from_number);
      while (next != stream.needed.end() && next->first < to_number) {
        candidates.insert(next->second.begin(), next->second.end());
        next = stream.needed.erase(next);
      }
    };
    MessagesDrained drained;
    for (wake(first, below); !candidates.empty();) {
      const auto found = stream.waiting.find(*candidates.begin());
      candidates.erase(candidates.begin());
      if (found == stream.waiting.end()) continue;  // it was discarded
      if (const std::uint64_t missing = first_missing(stream, *found->second.envelope)) {
        stream.needed[missing].push_back(found->first);
        continue;
      }
      const Waiting message = std::move(found->second);
      stream.waiting.erase(found);
      drained.add(true_time(view) - message.since);
      turns_.had(view.self, message.ticket, out);
      hand_over(view, from, stream, *message.envelope, out);
      wake(message.envelope->sequence, message.envelope->sequence + 1);
    }
    if (drained.count == 0) return;
    drained.from = from;
    out.emit(std::move(drained));
  }

  // What will never come.

  /// What has come of it nevertheless waits, and is handed over in its turn.
  void on_gone(const View& view, AgentId from, const SequencedSkip& gone, Outbox& out) {
    Incoming* stream = enter(from, gone.epoch, gone, out);
    if (!stream) return;
    std::uint64_t next = std::max(gone.first, stream->had.low() + 1);
    while (next < gone.below) {
      const auto waiting = stream->waiting.lower_bound(next);
      const std::uint64_t end = waiting == stream->waiting.end() ? gone.below : std::min(gone.below, waiting->first);
      // A sender that has restarted from disk also declares numbers that were delivered.
      while (positions_.durable() && next < end && stream->had.judge(next) == DedupWindow::Verdict::duplicate) next++;
      if (!pass_over(from, *stream, next, end, out))
        return out.emit(violation("beyond_window", from, stream->had.low() + 1, gone.first));
      if (next < end) positions_.store(view.self, {StoredSet::passed, from, 0, stream->epoch, next, end}, out);
      next = end + 1;
    }
    drain(view, from, *stream, gone.first, gone.below, out);
  }

  Incoming empty_stream(std::uint64_t epoch) const {
    return {.epoch = epoch, .had = DedupWindow(std::max(kWindow, options_.buffer)), .waiting = {}, .needed = {}};
  }

  /// False if that is too far ahead to be remembered.
  static bool pass_over(AgentId from, Incoming& stream, std::uint64_t first, std::uint64_t below, Outbox& out) {
    if (first >= below) return true;
    const std::uint64_t low = stream.had.low();
    if (first > low + 1 && below - 1 - low > stream.had.size()) return false;
    stream.had.insert(first, below);
    GapSkipped gap;
    gap.from = from;
    gap.first = first;
    gap.last = below - 1;
    gap.reason = "its sender has given it up";
    out.emit(std::move(gap));
    return true;
  }

  /// Drops dead letters without releasing their dependants. They count as had, so that the window moves on.
  void on_discard(const View& view, AgentId from, const SequencedDiscard& dead, Outbox& out) {
    Incoming* stream = enter(from, dead.epoch, dead, out);
    if (!stream) return;
    const std::uint64_t next = stream->had.low() + 1, reach = std::min(dead.below, next + stream->had.size());
    MessagesDiscarded discarded;
    discarded.from = from;
    for (std::uint64_t sequence = std::max(dead.first, next); sequence < reach; sequence++) {
      if (stream->had.judge(sequence) != DedupWindow::Verdict::fresh) continue;
      stream->had.mark(sequence);
      stream->discarded.add(sequence, sequence + 1);
      stream->needed.erase(sequence);
      for (const StoredSet set : {StoredSet::passed, StoredSet::discarded})
        positions_.store(view.self, {set, from, 0, stream->epoch, sequence, sequence + 1}, out);
      const auto waiting = stream->waiting.extract(sequence);
      if (!waiting) continue;
      turns_.had(view.self, waiting.mapped().ticket, out);
      discarded.count++;
    }
    if (discarded.count > 0) out.emit(std::move(discarded));
    if (reach < dead.below) out.emit(violation("beyond_window", from, next, dead.below - 1));
  }

  // What layers outside have to say.

  /// Restores the positions that an earlier process stored. The durable layer then hands the held messages over again.
  void resume(const DeliveryResumed& resumed) {
    positions_.resume(resumed);
    for (const StoredRange& range : resumed.ranges) {
      if (range.set == StoredSet::numbered) {
        Outgoing& stream = outgoing_.get(index(range.peer), [] { return Outgoing(); });
        stream.last = range.below - 1;
        stream.named = SequenceBuffer<std::uint64_t>(range.below);
      } else if (range.set == StoredSet::passed || range.set == StoredSet::discarded) {
        Incoming& stream = incoming_.get(index(range.peer), [&] { return empty_stream(range.epoch); });
        if (range.epoch != stream.epoch) continue;  // discarded in an earlier epoch of the sender
        range.set == StoredSet::passed ? stream.had.insert(range.first, range.below)
                                       : stream.discarded.add(range.first, range.below);
      }
    }
  }

  void on_own(const View& view, const Message& message, Outbox& out) {
    if (const auto* notice = message.body->as<DeliveryNotice>()) return on_notice(view, *notice, out);
    if (const auto* forgotten = message.body->as<DeliveryForgotten>()) return on_forgotten(view, *forgotten, out);
    if (const auto* resumed = message.body->as<DeliveryResumed>()) return resume(*resumed);
    if (const auto* deferred = message.body->as<DeliveryDeferred>())
      return forward(view, Message{deferred->from, deferred->message}, out);
    if (!turns_.hear(*message.body)) forward(view, message, out);
  }

  void on_notice(const View& view, const DeliveryNotice& notice, Outbox& out) {
    if (declarations_.hear(notice, timer(0), out)) return;
    const auto* envelope = notice.body->as<DagEnvelope>();
    if (!envelope) return forward(view, Message{view.self, share(notice)}, out);
    declarations_.on_end(notice, 0, envelope->sequence, timer(0), out);
    forward(view, Message{view.self, unwrapped(notice, envelope->body)}, out);
  }

  /// A receiver that has lost its memory does not know what it had.
  void on_forgotten(const View& view, const DeliveryForgotten& forgotten, Outbox& out) {
    const Outgoing* stream = outgoing_.find(index(forgotten.to));
    if (!stream) return;
    std::vector<std::uint64_t> awaited;
    for (const RecordPtr& body : forgotten.awaited) {
      if (const auto* envelope = body->as<DagEnvelope>()) awaited.push_back(envelope->sequence);
      const auto* gap = body->as<DeliveryGap>();
      if (!gap) continue;
      for (std::uint64_t dead = gap->first; dead < gap->below; dead++) awaited.push_back(dead);
      declarations_.discard({forgotten.to, 0}, gap->first, gap->below, timer(0), out);
    }
    std::sort(awaited.begin(), awaited.end());
    declarations_.say_all_but(awaited, {forgotten.to, 0}, stream->last, out);
    if (const RecordPtr notice = inner_order_.notice(forgotten)) forward(view, Message{view.self, notice}, out);
  }

  const Options options_;
  const bool restarted_with_inner_order_;
  std::uint64_t life_ = 0;  ///< of the protocol inside, which names its messages anew after a restart from disk
  std::uint64_t epoch_ = 0;
  FlatTable<Outgoing> outgoing_;
  FlatTable<Incoming> incoming_;
  Turns turns_;
  InnerOrder inner_order_;
  Positions positions_;
  Declarations declarations_;
  Copies<Key> copies_;
  HighWater high_water_;
};

constexpr Assumption kDagAssumptions[] = {{.condition = Assumed::reliable_links}};

const bool registered =
    LayerCatalog::add<Dag>(
        {.name = "dag",
         .family = "delivery",
         .summary = "delivers a message after the messages that it names as dependencies",
         .about =
             "Buffers a message until its dependencies have been delivered. A message without dependencies never "
             "waits. The keys `id` and `after` of a rule of `messages` name the dependencies, and a message without a "
             "label depends on all earlier ones. Use it inside `exactly_once`. By default, a dependency that was given "
             "up is skipped.",
         .example = "- { group: peer, count: 4, stack: [exactly_once, dag, traffic], traffic: { requires: 50% } }",
         .traits = {.reads = "nothing",
                    .stack = {.role = StackRole::order, .envelope = "dag"},
                    .idle_when_silent = true,
                    .instance = {.own_checks = "dependency_order"},
                    .known_peers = true,
                    .delivery = {.resumes = ResumedOrder::by_dependencies},
                    .assumptions = kDagAssumptions}}) &&
    declare_rule_support("dag", {.partial = true}) &&
    declare_promises("dag", {.checks = "dependency_order if stack is traffic|witness", .timers = "again"}) &&
    declare_timers("dag", {{0, "again"}});

}  // namespace
}  // namespace conclave

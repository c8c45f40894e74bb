// Total order by a sequencer: all messages within a group go by one of its members, who gives them numbers, and
// everybody hands them over in that order. Two agents that get the same two messages get them in the same order.
//
//   author                 sequencer                     receivers
//     |-- request(body) ------>|                            |
//     |                        |-- ordered(g, body) ------->|   g-th of all messages
//
// A receiver gets only what is for it, so its numbers are its own: the sequencer keeps a count for each. That two
// receivers agree follows from the sequencer sending in the order of g to each, and each handing over in the order of
// its own numbers.
//
// An author that is among the receivers gets its copy in the same way (own_copies.hpp). Messages to and from other
// groups have no place in the order (order_intake.hpp).
//
// An author is told what became of each copy by the sequencer, which alone knows: what could not be brought to somebody
// is returned; with `confirm` in the reliable layer outside it also hears of what was delivered.
//
// What is promised, while the sequencer lives and is honest: total order and no duplicates; that includes first in,
// first out if what is outside keeps requests in order (`fifo`). Nothing may get lost: use it inside of `exactly_once`.
// A sequencer that comes back without its memory begins a new epoch (sequencer_recovery.hpp). Not promised: anything
// when the sequencer is down or lies, and the messages that it was passing on when it lost its memory.
// That somebody takes over needs agreement on who, and on what was ordered before, which is consensus:
// `atomic_broadcast` where members crash, `pbft` where they lie.

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/estimates/layer_holds.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/copies.hpp"
#include "protocols/delivery/declarations.hpp"
#include "protocols/delivery/detail/inner_order.hpp"
#include "protocols/delivery/gone_numbers.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/layer_estimate.hpp"
#include "protocols/delivery/reports.hpp"
#include "protocols/delivery/total/order_intake.hpp"
#include "protocols/delivery/total/sequencer_recovery.hpp"
#include "protocols/delivery/turns.hpp"

namespace conclave {
namespace {

struct SequencerRequest : RecordOf<SequencerRequest> {
  static constexpr std::string_view kName = "sequencer_request";
  std::uint64_t number = 0;  ///< by which its author knows it
  Addressees to;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("number", self.number);
    field("to", self.to);
    field("body", self.body);
  }
  void describe_ordering(OrderingFacts& facts) const { facts.is_ordered = true; }
};

/// To an author: what became of the copy for one receiver.
struct SequencerReceipt : RecordOf<SequencerReceipt> {
  static constexpr std::string_view kName = "sequencer_receipt";
  std::uint64_t number = 0;
  AgentId to = kNobody;
  std::string state;
  std::uint32_t attempts = 0;
  RecordPtr body;  ///< returned to authors that keep none
  static void fields(auto& self, auto& field) {
    field("number", self.number);
    field("to", self.to);
    field("state", self.state);
    field("attempts", self.attempts);
    field("body", self.body);
  }
  void describe_ordering(OrderingFacts& facts) const { facts.is_declaration = true; }
};

/// To the authors, which hear only from the sequencer: a member has lost its state. It is sent only if an ordering
/// layer inside this one needs to know.
struct SequencerForgotten : RecordOf<SequencerForgotten> {
  static constexpr std::string_view kName = "sequencer_forgotten";
  AgentId member = kNobody;
  static void fields(auto& self, auto& field) { field("member", self.member); }
  void describe_ordering(OrderingFacts& facts) const { facts.is_declaration = true; }
};

struct OrderedEnvelope : RecordOf<OrderedEnvelope> {
  static constexpr std::string_view kName = "ordered_envelope";
  std::uint64_t epoch = 0;     ///< life of the sequencer
  std::uint64_t sequence = 0;  ///< among those for this receiver
  std::uint64_t position = 0;  ///< among all
  AgentId author = kNobody;
  std::uint64_t number = 0;  ///< by which its author knows it
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("sequence", self.sequence);
    field("position", self.position);
    field("author", self.author);
    field("number", self.number);
    field("body", self.body);
  }
  void describe_ordering(OrderingFacts& facts) const { facts.is_ordered = true; }
};
using OrderedPtr = std::shared_ptr<const OrderedEnvelope>;

class Sequencer final : public Layer {
 public:
  struct Options {
    std::uint32_t rank = 0;
    std::uint32_t buffer = 65'536;
    Duration again = std::chrono::seconds(1);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("rank", &Options::rank, "rank of the member that acts as sequencer, from 0")
              .add("buffer", &Options::buffer,
                   "maximum number of out-of-order messages that a receiver buffers. If not given, it is raised to "
                   "hold all that the workloads offer",
                   {.least = 1, .most = kOrderBufferMax})
              .derived()
              .add("again", &Options::again,
                   "wait before an undelivered notice of a given-up message is repeated, and longest wait of a "
                   "sequencer without state for the members' answers. If not given, it is raised to two round trips",
                   {.least = Duration(1)})
              .derived();
      return table;
    }
  };
  Sequencer(const Options& options, const Deployment& deployment)
      : options_(options),
        sequencer_(deployment.group.agents[options.rank]),
        group_(deployment.group.agents),
        polling_(deployment.instance > 0 && deployment.self == sequencer_ && group_.count > 1),
        declarations_(options.again),
        recent_(offered_messages(flows_of_group(deployment), RecentDeliveries::kKeptFor)),
        high_water_("held in total order", options.buffer),
        intake_(deployment.self, group_),
        own_copies_(deployment.self) {}

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_again(options.again, deployment, derivation);
    derive_order_buffer(options.buffer, deployment, derivation);
  }

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    const Value* rank = written.find("rank");
    if (options.rank >= deployment.group.agents.count)
      diagnostics.error(rank ? rank->at : written.at,
                        fmt::format("`{}` has no member of rank {}", deployment.group.name, options.rank),
                        fmt::format("expected at most {}", deployment.group.agents.count - 1));
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input))
      declarations_.begin(epoch_ = number_ = static_cast<std::uint64_t>(nanoseconds(true_time(view))));
    if (polling_ && (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input))) {
      out.broadcast(group_, share(SequencerRestarted{.epoch = epoch_}));
      out.set_timer_after_send(timer(kPoll), options_.again);
    }
    if (std::holds_alternative<Restarted>(input)) {  // timers went with the host
      declarations_.restart(timer(kDeclare), out);
      if (!untold_.empty()) out.set_timer(timer(kTell), options_.again);
    }

    const auto* message = std::get_if<Message>(&input);
    if (!message || !group_.contains(message->from)) {
      forward(view, input, out);
    } else if (message->from == view.self) {
      on_own(view, *message, out);
    } else {
      on_member(view, *message, out);
    }
    finish_step(view, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    if (send && to_itself(*send, view.self)) {
      if (const RecordPtr answer = without_token(*send)) return forward(view, Message{view.self, answer}, out);
    } else if (send) {
      inner_order_.note_sent(*send->body);
    }
    if (const auto submission = intake_.admit(wanted, out)) submit(view, *submission, out);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (key.name == kPoll) {
      end_poll(view, out);
    } else if (key.name == kDeclare) {
      declarations_.say_again(out);
    } else {
      for (auto& [author, receipt] : std::exchange(untold_, {})) out.send(author, std::move(receipt));
    }
    finish_step(view, out);
  }

 private:
  enum Timer : std::uint32_t { kDeclare, kTell, kPoll };
  /// Who wrote a message, and how it knows it.
  using Name = std::pair<AgentId, std::uint64_t>;
  struct Held {
    OrderedPtr envelope;
    Time since;
    std::uint64_t ticket = 0;  ///< 0 if it did not have to wait
  };

  struct Postponed {
    Name name;
    Addressees to;
    RecordPtr body;
    std::uint64_t ticket = 0;  ///< 0 for the sequencer's own
  };

  void on_member(const View& view, const Message& message, Outbox& out) {
    const Record& body = *message.body;
    const auto* request = body.as<SequencerRequest>();
    if (request && request->body && view.self == sequencer_) {
      order(view, {message.from, request->number}, request->to, request->body, out);
    } else if (const auto* answer = body.as<SequencerDelivered>()) {
      if (answer->epoch == epoch_) former_.add(message.from, *answer);
      if (former_.answers() + 1 == group_.count) end_poll(view, out);
    } else if (const auto* bulk = body.as<BulkEnvelope>(); bulk && bulk->body) {
      forward(view, Message{message.from, bulk->body}, out);
    } else if (message.from == sequencer_ && !request) {
      on_sequencer(view, message.body, out);
    } else {
      out.emit(refusal(message.from, body, "only the sequencer orders, and only for its group"));
    }
  }

  /// The sequencer gets its copies only here. An answer to one of them would otherwise overtake the other messages of
  /// the step that has sent it.
  void finish_step(const View& view, Outbox& out) {
    while (true) {
      for (const OrderIntake::Submission& submission : intake_.take_unpaired()) submit(view, submission, out);

      if (const RecordPtr own = own_copies_.next()) {
        forward(view, Message{view.self, own}, out);
      } else if (!for_itself_.empty()) {
        const auto [name, body] = std::move(for_itself_.front());
        for_itself_.pop_front();
        hand_over(view, name, body, out);
      } else {
        return;
      }
    }
  }

  /// Gives the inner protocol the message that is next in the order.
  void hand_over(const View& view, const Name& name, const RecordPtr& body, Outbox& out) {
    if (name.first != view.self) return forward(view, Message{name.first, body}, out);

    // At the other members, an inner ordering layer holds a request that has overtaken an earlier one.
    own_copies_.place({name.second, 0}, body, inner_order_.exists());
    while (const RecordPtr own = own_copies_.next()) forward(view, Message{view.self, own}, out);
  }

  // At the sequencer.

  void end_poll(const View& view, Outbox& out) {
    polling_ = false;
    for (const Postponed& request : std::exchange(postponed_, {})) {
      if (request.ticket > 0) turns_.had(view.self, request.ticket, out);
      order(view, request.name, request.to, request.body, out);
    }
  }

  /// A request of which some members have a copy keeps its former place, so the others cannot get it any more.
  void settle_former(const Name& name, const Addressees& to, const RecordPtr& body, const std::set<AgentId>& have,
                     Outbox& out) const {
    to.each(name.first, [&](AgentId receiver) {
      const bool delivered = have.contains(receiver);
      if (receiver == sequencer_ || (delivered && !turns_.confirmed())) return;
      out.send(name.first, share(SequencerReceipt{.number = name.second,
                                                  .to = receiver,
                                                  .state = delivered ? "delivered" : "dead_lettered",
                                                  .attempts = 1,
                                                  .body = turns_.confirmed() ? nullptr : body}));
    });
  }

  /// Gives a message the next number of each of its receivers.
  void order(const View& view, const Name& name, const Addressees& to, const RecordPtr& body, Outbox& out) {
    const AgentId author = name.first;
    if (polling_) return postponed_.push_back({name, to, body, author == view.self ? 0 : turns_.wait(view.self, out)});
    if (const auto* have = former_.receivers({author, name.second})) return settle_former(name, to, body, *have, out);
    position_++;
    inner_order_.note_sent(*body);
    copies_.clear();
    to.each(author, [&](AgentId receiver) {
      if (receiver == view.self) {
        for_itself_.emplace_back(name, body);
      } else if (group_.contains(receiver)) {
        copies_.add(receiver, ++counts_[receiver]);
      }
    });
    const auto wrap = [&](std::uint64_t sequence, AgentId) {
      OrderedEnvelope envelope;
      envelope.epoch = epoch_;
      envelope.sequence = sequence;
      envelope.position = position_;
      envelope.author = author;
      envelope.number = name.second;
      envelope.body = body;
      return share(std::move(envelope));
    };
    copies_.send(Send{Recipients::one(author), body}, false, wrap, out);
  }

  /// A receiver that has lost its memory does not know what it had.
  void on_forgotten(const DeliveryForgotten& forgotten, Outbox& out) {
    const auto count = counts_.find(forgotten.to);
    if (count == counts_.end()) return;
    std::vector<std::uint64_t> awaited;
    for (const RecordPtr& body : forgotten.awaited)
      if (const auto* envelope = body->as<OrderedEnvelope>()) awaited.push_back(envelope->sequence);
    declarations_.say_all_but(awaited, {forgotten.to, 0}, count->second, out);
  }

  /// Lets the ordering layer inside every member learn of a receiver that has lost its state.
  void spread_forgotten(const View& view, const DeliveryForgotten& forgotten, Outbox& out) {
    if (!inner_order_.exists()) return;
    if (!group_.contains(forgotten.to)) return forward(view, Message{view.self, share(forgotten)}, out);
    DeliveryForgotten own{.to = forgotten.to, .awaited = {}};
    for (const RecordPtr& body : forgotten.awaited) {
      const auto* request = body->as<SequencerRequest>();
      const auto* envelope = body->as<OrderedEnvelope>();
      if ((request && request->to.contains(own.to)) || (envelope && envelope->author == view.self))
        own.awaited.push_back(body);
    }
    if (view.self == sequencer_)
      for (const AgentId author : group_)
        if (author != view.self && author != own.to) out.send(author, share(SequencerForgotten{.member = own.to}));
    tell_inner_order(view, own, out);
  }

  void tell_inner_order(const View& view, const DeliveryForgotten& forgotten, Outbox& out) {
    if (const RecordPtr notice = inner_order_.notice(forgotten)) forward(view, Message{view.self, notice}, out);
  }

  /// Tells the author what became of a copy. What could not be brought to a receiver leaves a hole there.
  void settle(const View& view, const DeliveryNotice& notice, const OrderedEnvelope& envelope, Outbox& out) {
    declarations_.on_end(notice, 0, envelope.sequence, timer(kDeclare), out);
    if (envelope.author == view.self) return forward(view, Message{view.self, unwrapped(notice, envelope.body)}, out);
    SequencerReceipt receipt;
    receipt.number = envelope.number;
    receipt.to = notice.to;
    receipt.state = notice.state;
    receipt.attempts = notice.attempts;
    if (!turns_.confirmed()) receipt.body = envelope.body;
    out.send(envelope.author, share(std::move(receipt)));
  }

  // At a receiver.

  void on_sequencer(const View& view, const RecordPtr& body, Outbox& out) {
    if (const auto* receipt = body->as<SequencerReceipt>())
      return tell(view, receipt->number, receipt->to, *receipt, receipt->body, out);
    if (const auto* forgotten = body->as<SequencerForgotten>())
      return tell_inner_order(view, {.to = forgotten->member, .awaited = {}}, out);
    const auto* envelope = body->as<OrderedEnvelope>();
    const auto* gone = body->as<SequencedSkip>();
    const auto* restarted = body->as<SequencerRestarted>();
    if ((!envelope || !envelope->body) && !gone && !restarted)
      return out.emit(refusal(sequencer_, *body, kNoSuchLayer));
    if (envelope && index(envelope->author) >= view.roster.size())
      return out.emit(refusal(sequencer_, *body, "its author does not exist"));
    const std::uint64_t epoch = envelope ? envelope->epoch : gone ? gone->epoch : restarted->epoch;
    if (epoch > order_epoch_) own_copies_.stop_waiting();
    if (!started_ || epoch > order_epoch_) {
      started_ = true;
      order_epoch_ = epoch;
      expected_ = 1;
      held_.clear();
      gone_ = {};
      recent_.begin_epoch();
    }
    if (epoch < order_epoch_)
      return out.emit(violation("stale_epoch", sequencer_, order_epoch_, epoch, conversation_of(*body)));
    if (restarted) return out.send(sequencer_, share(recent_.answer(epoch)));
    if (gone) {
      gone_.add(gone->first, gone->below);
    } else if (!hold(view, std::static_pointer_cast<const OrderedEnvelope>(body), out)) {
      return;
    }
    drain(view, out);
  }

  /// False if it is thrown away.
  bool hold(const View& view, const OrderedPtr& envelope, Outbox& out) {
    const std::uint64_t sequence = envelope->sequence;
    const auto refuse = [&](std::string_view kind) {
      out.emit(violation(kind, sequencer_, expected_, sequence, conversation_of(*envelope)));
      return false;
    };
    if (sequence < expected_ || held_.contains(sequence)) return refuse("duplicate");
    if (sequence > expected_ && held_.size() >= options_.buffer) return refuse("beyond_window");
    const bool waits = sequence > expected_;
    if (waits) {
      MessageHeld held;
      held.from = sequencer_;
      held.conversation = conversation_of(*envelope);
      held.expected = expected_;
      held.received = sequence;
      held.position = held_.size() + 1;
      out.emit(std::move(held));
    }
    held_.emplace(sequence, Held{envelope, true_time(view), waits ? turns_.wait(view.self, out) : 0});
    if (waits) high_water_.reaches(held_.size(), sequencer_, out);
    return true;
  }

  void drain(const View& view, Outbox& out) {
    MessagesDrained drained;
    while (true) {
      const std::uint64_t past = gone_.past(expected_);
      expected_ = held_.empty() ? past : std::min(past, held_.begin()->first);  // what has come is handed over
      if (held_.empty() || held_.begin()->first != expected_) break;
      const Held next = std::move(held_.begin()->second);
      held_.erase(held_.begin());
      expected_++;
      if (true_time(view) > next.since) drained.add(true_time(view) - next.since);
      if (next.ticket > 0) turns_.had(view.self, next.ticket, out);
      if (!recent_.deliver({next.envelope->author, next.envelope->number})) continue;
      hand_over(view, {next.envelope->author, next.envelope->number}, next.envelope->body, out);
    }
    if (drained.count == 0) return;
    drained.from = sequencer_;
    out.emit(std::move(drained));
  }

  // At an author.

  void submit(const View& view, const OrderIntake::Submission& message, Outbox& out) {
    number_++;
    if (message.own_copy) own_copies_.keep({number_, 0}, message.own_copy);
    if (view.self == sequencer_) return order(view, {view.self, number_}, message.to, message.body, out);

    keep(view, message.to, message.body);
    out.send(sequencer_, share(SequencerRequest{.number = number_, .to = message.to, .body = message.body}));
  }

  /// Where deliveries are confirmed an author keeps each message until it knows the end of all its copies. Whether they
  /// are it hears with the first.
  void keep(const View& view, const Addressees& to, const RecordPtr& body) {
    if (!turns_.confirmed() && number_ != epoch_ + 1) return;
    Letter letter{.body = body, .awaited = {}};
    to.each(view.self, [&](AgentId receiver) { letter.awaited.insert(receiver); });
    letter.awaited.erase(view.self);
    if (!letter.awaited.empty()) letters_[number_] = std::move(letter);
  }

  /// Tells whoever is inside the end of one copy, once. `report` is a notice or a receipt.
  template <class Report>
  void tell(const View& view, std::uint64_t number, AgentId to, const Report& report, RecordPtr body, Outbox& out) {
    if (to == view.self) {
      // The author needs no confirmation of its own copy.
      if (report.state != "delivered") own_copies_.give_up({number, 0}, report.state, report.attempts);
      return;
    }

    if (turns_.confirmed()) {
      const auto letter = letters_.find(number);
      if (letter == letters_.end() || letter->second.awaited.erase(to) == 0) return;
      body = letter->second.body;
      if (letter->second.awaited.empty()) letters_.erase(letter);
    }
    if (!body || given_up_.contains(number)) return;
    if (!turns_.confirmed() && !told_.emplace(number, to).second) return;
    DeliveryNotice notice;
    notice.to = to;
    notice.state = report.state;
    notice.attempts = report.attempts;
    notice.body = std::move(body);
    forward(view, Message{view.self, share(std::move(notice))}, out);
  }

  /// What could not be brought to the sequencer was never ordered, as far as its author knows. What has been is at
  /// least with the sequencer.
  void on_request_notice(const View& view, const DeliveryNotice& notice, const SequencerRequest& request, Outbox& out) {
    if (notice.state == "delivered")
      return request.to.contains(sequencer_) ? tell(view, request.number, sequencer_, notice, request.body, out)
                                             : void();
    request.to.each(view.self, [&](AgentId to) { tell(view, request.number, to, notice, request.body, out); });
    given_up_.add(request.number, request.number + 1);
  }

  // What layers outside have to say.

  void on_own(const View& view, const Message& message, Outbox& out) {
    if (turns_.hear(*message.body)) return turns_.confirmed() ? void() : letters_.clear();
    if (const auto* forgotten = message.body->as<DeliveryForgotten>()) {
      on_forgotten(*forgotten, out);
      return spread_forgotten(view, *forgotten, out);
    }
    const auto* notice = message.body->as<DeliveryNotice>();
    if (!notice || !group_.contains(notice->to)) return forward(view, message, out);
    if (declarations_.hear(*notice, timer(kDeclare), out)) return;
    if (notice->body->as<SequencerRestarted>() || notice->body->as<SequencerDelivered>()) return;
    if (const auto* request = notice->body->as<SequencerRequest>()) {
      on_request_notice(view, *notice, *request, out);
    } else if (const auto* envelope = notice->body->as<OrderedEnvelope>()) {
      settle(view, *notice, *envelope, out);
    } else if (!notice->body->as<SequencerReceipt>() && !notice->body->as<SequencerForgotten>()) {
      forward(view, message, out);
    } else if (notice->state != "delivered") {  // its author must hear of it
      if (untold_.empty()) out.set_timer_after_send(timer(kTell), options_.again);
      untold_.emplace_back(notice->to, notice->body);
    }
  }

  struct Letter {
    RecordPtr body;
    std::set<AgentId> awaited;  ///< receivers of whose copies the end is not known
  };

  const Options options_;
  const AgentId sequencer_;
  const AgentRange group_;
  std::uint64_t epoch_ = 0;
  Turns turns_;
  InnerOrder inner_order_;
  // Of the sequencer.
  bool polling_;  ///< it has lost its memory, and waits for the members' answers
  FormerDeliveries former_;
  std::vector<Postponed> postponed_;  ///< until then
  std::uint64_t position_ = 0;
  std::map<AgentId, std::uint64_t> counts_;
  Declarations declarations_;
  std::vector<std::pair<AgentId, RecordPtr>> untold_;  ///< receipts that did not reach their authors
  Copies<std::uint64_t> copies_;
  std::deque<std::pair<Name, RecordPtr>> for_itself_;  ///< its copies of what it has ordered in this step
  // Of a receiver.
  bool started_ = false;
  std::uint64_t order_epoch_ = 0;
  std::uint64_t expected_ = 1;
  std::map<std::uint64_t, Held> held_;
  GoneNumbers gone_;
  RecentDeliveries recent_;
  HighWater high_water_;
  // Of an author.
  OrderIntake intake_;
  OwnCopies own_copies_;
  std::uint64_t number_ = 0;  ///< of its last message; those of a life begin after the time of its start
  std::map<std::uint64_t, Letter> letters_;
  GoneNumbers given_up_;                              ///< told to be lost before they were ordered
  std::set<std::pair<std::uint64_t, AgentId>> told_;  ///< copies of whose end it was told, where that is only loss
};

/// The detour through the sequencer takes one more message.
const bool sequencer_holds = declare_layer_hold("sequencer", [](const Deployment& deployment) {
  const PathEstimate path = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  return LayerHold{.hold = path.message(), .stall_round_trips = kRepairRoundTrips};
});

constexpr Assumption kSequencerAssumptions[] = {{.condition = Assumed::live_coordinator,
                                                 .reason = "every message passes through the sequencer",
                                                 .remedy = "`atomic_broadcast` tolerates the crash of any minority",
                                                 .rank_option = "rank"},
                                                {.condition = Assumed::reliable_links}};

const bool registered =
    LayerCatalog::add<Sequencer>(
        {.name = "sequencer",
         .family = "delivery",
         .summary = "total order within a group, assigned by one of its members",
         .about =
             "Every message within the group goes through the member `rank`, which numbers it. All members deliver in "
             "that order. It is cheap but not fault-tolerant: if the sequencer may fail, use `atomic_broadcast`. "
             "Messages to and from other groups pass without a total order. Use it inside `exactly_once`.",
         .example = "- { group: peer, count: 5, stack: [exactly_once, sequencer, traffic], traffic: { pattern: all } }",
         .traits = {.reads = "nothing",
                    .stack = {.role = StackRole::total_order},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .assumptions = kSequencerAssumptions}}) &&
    declare_rule_support("sequencer", {}) &&
    declare_promises("sequencer", {.checks = "common_order if stack is traffic|witness", .timers = "again"}) &&
    declare_timers("sequencer", {{kOtherTimers, "again"}});

}  // namespace
}  // namespace conclave

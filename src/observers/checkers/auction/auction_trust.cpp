// Whether an auctioneer deserves its bidders' trust. Bids are sealed: no bidder can tell whether all were considered,
// or what the second price was. This checker sees the envelopes arrive, and holds every auctioneer to its published
// rules, those that the scenario makes lie as well: it is there to catch them.
//
//   considered   every bid of an honest bidder that reached it before the deadline was scored, at its price
//   paid         the first award of a task promises what the mechanism makes of the prices that arrived
//   honoured     a payment is what the latest award of the task to that bidder has promised
//
// A Byzantine auctioneer's books can differ from its messages, so the awards and payments that it sends to truthful
// bidders must agree with each other and with the books.
//
// What the auctioneer expects of a bidder beyond its price is its own opinion, and taken from its books. Bids count
// inside the envelopes of any layer. A bid that a layer holds back or rejects, or that reaches an auctioneer that is
// down, counts from when the auctioneer takes it. An auction that stops waiting for silent bidders has that time as its
// deadline. Bidding in rounds is judged by auction_epsilon, except that a Byzantine auctioneer must take each bidder's
// first bid.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "core/component.hpp"
#include "core/faults/delay_effects.hpp"
#include "core/faults/raw_bytes.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/open_auctions.hpp"
#include "observers/checkers/auction_replay.hpp"
#include "observers/ledgers/run_context.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/bidding_shortened.hpp"
#include "words/auction/messages.hpp"
#include "words/auction/missed.hpp"
#include "words/consensus/commitment.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

/// True if the auctioneer can cheat at some time of the run. Its earlier contracts then matter too.
bool may_cheat(const Roster& roster, AgentId auctioneer) {
  return roster.is_attacker_at(auctioneer, kNever);
}

/// A payment that differs from its award.
struct WrongPayment {
  EventPlace said;
  BidderPaid paid;
  std::optional<EventPlace> award;  ///< Absent if the bidder had no award of the task.
  Millionths promised = 0;
  bool is_sent = true;
  bool is_undecided = false;  ///< It is unsent, but the run has ended before it was overdue.
};

/// The awards and payments that Byzantine auctioneers send to truthful bidders.
///
/// A payment that has not left may be waiting in a layer, or be lost to a benign fault. So it counts as withheld only
/// if a Byzantine behaviour has acted on it. A user's behaviour need not record that. Its auctioneer must therefore
/// send each payment unless a layer can hold it, which is ruled out once a later award to that bidder has left.
class SentPayments {
 public:
  explicit SentPayments(const RunFacts& facts) : roster_(facts.roster), estimate_(facts.estimate) {}

  static bool reads_record(const RecordType& kind) {
    return is_kind_among<TaskAwarded, BidderPaid, FaultInjected, DeadLettered>(kind);
  }

  void observe(const Event& event) {
    if (!event.record || !may_cheat(roster_, event.agent)) return;
    if (event.kind == EventKind::sent) return on_sent(event);
    if (event.kind != EventKind::emitted) return;
    if (const auto* awarded = event.record->as<TaskAwarded>(); awarded && roster_.truthful(awarded->bidder))
      contracts_[{event.agent, awarded->auction, awarded->task}][awarded->bidder] = {
          .attempt = awarded->attempt, .booked_award = {event, awarded->payment}};
    if (const auto* paid = event.record->as<BidderPaid>()) on_paid(event, *paid);
    if (const auto* fault = event.record->as<FaultInjected>()) on_fault(event, *fault);
    if (const auto* letter = event.record->as<DeadLettered>(); letter && letter->attempts == 0)
      last_discarded_[{event.agent, letter->to}] = event.time;
  }

  /// Leaves out the payments that are already wrong in the books.
  std::vector<WrongPayment> wrong_payments(const FaultTimeline& faults, Time end) const {
    std::vector<WrongPayment> wrong;
    for (const auto& [name, by_bidder] : contracts_) {
      const auto& [auctioneer, auction, task] = name;
      for (const auto& [bidder, contract] : by_bidder) {
        if (contract.booked_payment && contract.booked_payment->amount != contract.booked_award.amount) continue;
        Sum award = contract.sent_award.value_or(contract.booked_award);
        BidderPaid paid{.auction = auction, .task = task, .bidder = bidder};
        if (contract.sent_payment) {
          paid.amount = contract.sent_payment->amount;
          if (paid.amount == award.amount) award = contract.booked_award;
          if (paid.amount != award.amount) wrong.push_back({contract.sent_payment->at, paid, award.at, award.amount});
        } else if (const auto struck = struck_at(contract, {auctioneer, bidder});
                   struck && contract.lacks_excuse(*struck, faults, bidder, end)) {
          const bool is_undecided = !contract.is_dropped && end - struck->time < kRetransmissionWait;
          wrong.push_back({*struck, paid, award.at, award.amount, false, is_undecided});
        }
      }
    }
    return wrong;
  }

  /// True if a user's behaviour may be holding a payment that it sends later.
  bool may_be_held() const {
    for (const auto& [name, by_bidder] : contracts_) {
      const AgentId auctioneer = std::get<AgentId>(name);
      if (!has_users_behaviour(auctioneer)) continue;
      for (const auto& [bidder, contract] : by_bidder)
        if (!contract.sent_payment && !contract.is_excused && struck_at(contract, {auctioneer, bidder})) return true;
    }
    return false;
  }

 private:
  /// The time that a layer or a behaviour gets to send a payment after all.
  static constexpr Duration kRetransmissionWait = std::chrono::seconds(1);

  struct Sum {
    EventPlace at;
    Millionths amount = 0;
  };
  struct Contract {
    std::uint32_t attempt = 0;
    Sum booked_award;
    std::optional<Sum> sent_award{};
    std::optional<Sum> booked_payment{};
    std::optional<Sum> sent_payment{};
    std::optional<EventPlace> struck{};  ///< When a Byzantine behaviour acted on the payment or on its step.
    bool is_dropped = false;             ///< The behaviour dropped the payment itself, so no layer has a copy.
    bool is_excused = false;             ///< A delay or a benign fault acted in the step of the payment.

    bool lacks_excuse(const EventPlace& at, const FaultTimeline& faults, AgentId bidder, Time end) const {
      const TimeWindow since{at.time, end};
      return is_dropped || (!is_excused && !faults.was_down(at.agent, since) && !faults.was_down(bidder, since));
    }
  };
  using TaskName = std::tuple<AgentId, std::uint64_t, std::uint64_t>;  ///< The auctioneer, the auction and the task.
  using Parties = std::pair<AgentId, AgentId>;                         ///< The auctioneer and the bidder.

  static bool is_users_behaviour(std::string_view name) {
    const ComponentInfo* behaviour = find_component(BehaviourKind::kName, name);
    return behaviour && !behaviour->built_in && !behaviour->benign;
  }

  bool has_users_behaviour(AgentId id) const {
    return std::ranges::any_of(roster_.planned_faults(id), is_users_behaviour, &PlannedFault::behaviour);
  }

  /// When a behaviour has acted on an unsent payment, by its own record or by elimination.
  std::optional<EventPlace> struck_at(const Contract& contract, const Parties& parties) const {
    if (contract.struck || !contract.booked_payment) return contract.struck;
    const Group& group = roster_.group_of(parties.first);
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
    if (!protocol || !protocol->built_in) return std::nullopt;  // a user's auctioneer may pay in another way
    if (!has_users_behaviour(parties.first)) return std::nullopt;
    const EventPlace& booked = contract.booked_payment->at;
    const bool is_overtaken = last_sent_award_.contains(parties) && last_sent_award_.at(parties) > booked.time;
    const bool may_be_discarded = last_discarded_.contains(parties) && last_discarded_.at(parties) >= booked.time;
    if (stack_layers(estimate_, group).empty() || (is_overtaken && !may_be_discarded)) return booked;
    return std::nullopt;
  }

  void on_sent(const Event& event) {
    const RecordPtr message = read_message(event.record);
    if (!message) return;
    const Record* content = &message->innermost();
    if (const auto* proven = content->as<CommittedMessage>(); proven && proven->message)
      content = &proven->message->innermost();
    const auto each_contract = [&](const auto& body, const auto& visit) {
      const auto task = contracts_.find({event.agent, body.auction, body.task});
      if (task == contracts_.end()) return;
      // An envelope may travel through other agents.
      for (auto& [bidder, contract] : task->second)
        if (event.peer == bidder || event.peer == kNobody || content != message.get()) visit(bidder, contract);
    };
    if (const auto* award = content->as<Award>())
      each_contract(*award, [&](AgentId bidder, Contract& contract) {
        if (contract.sent_award || contract.attempt != award->attempt) return;
        contract.sent_award = {event, award->payment};
        Time& last = last_sent_award_[{event.agent, bidder}];
        last = std::max(last, contract.booked_award.at.time);
      });
    if (const auto* payment = content->as<ContractPayment>())
      each_contract(*payment, [&](AgentId, Contract& contract) {
        if (contract.booked_payment && !contract.sent_payment) contract.sent_payment = {event, payment->amount};
      });
  }

  void on_paid(const Event& event, const BidderPaid& paid) {
    const auto task = contracts_.find({event.agent, paid.auction, paid.task});
    if (task == contracts_.end() || !task->second.contains(paid.bidder)) return;
    task->second.at(paid.bidder).booked_payment = {event, paid.amount};
    last_paid_[{event.agent, paid.bidder}] = task->first;
  }

  void on_fault(const Event& event, const FaultInjected& fault) {
    const auto last = last_paid_.find({event.agent, fault.peer});
    if (last == last_paid_.end()) return;
    Contract& contract = contracts_.at(last->second).at(fault.peer);
    if (!contract.booked_payment || contract.is_dropped) return;
    const bool is_same_step = event.time == contract.booked_payment->at.time;
    if (fault_class_of(fault.behaviour) != FaultClass::byzantine || only_delays(fault.what)) {
      contract.is_excused |= is_same_step;
      return;
    }
    // The record of a fault names only the outermost envelope.
    const bool names_payment = fault.message == ContractPayment::kName;
    const auto& traits = traits_of(BehaviourKind::kName, fault.behaviour).fault;
    contract.is_dropped = names_payment && traits.only_omits;
    const bool may_remove = traits.only_omits || traits.alters_fields || is_users_behaviour(fault.behaviour);
    if (contract.is_dropped || (is_same_step && (names_payment || may_remove))) contract.struck = event;
  }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  std::map<TaskName, std::map<AgentId, Contract>> contracts_;  ///< The inner key is the bidder.
  std::map<Parties, TaskName> last_paid_;
  std::map<Parties, Time> last_sent_award_;  ///< When the latest award that has left was booked.
  std::map<Parties, Time> last_discarded_;   ///< When a layer last gave up a message that it had never sent.
};

class AuctionTrust final : public Checker, public EndDemand {
 public:
  AuctionTrust(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        faults_(facts),
        sent_(facts),
        open_(facts, Auctioneers::all),
        demand_(hold_open(facts, *this)) {}

  EventKinds interests() const override {
    return FaultTimeline::kInterests | EventKinds{EventKind::sent, EventKind::delivered};
  }

  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || open_.reads_record(kind) || SentPayments::reads_record(kind) ||
           is_kind_among<BiddingShortened, PricesAgreed, BidPlaced, BidTaken, BidScored, BidderPaid>(kind) ||
           is_kind_among<MessageHeld, DeliveryRefused, SequenceViolation, MessageRefused>(kind);
  }

  void observe(const Event& event) override {
    sent_.observe(event);
    if (event.kind == EventKind::sent) return on_sent(event);
    if (event.kind == EventKind::delivered) return on_delivered(event);
    if (const auto* fault = event.record ? event.record->as<FaultInjected>() : nullptr;
        fault && !roster_.is_attacker(event.agent) &&
        traits_of(BehaviourKind::kName, fault->behaviour).fault.loses_messages)
      on_withheld(event.agent, fault->peer);
    if (faults_.observe(event)) return;
    const std::optional<AuctionName> over = open_.observe(event);
    if (over && !may_cheat(roster_, event.agent)) ended_.emplace(open_.find(*over)->opened->deadline, *over);
    const auto ended = [&](const auto& task) { closed_.insert({event.agent, task.auction}); };
    // A task can be withdrawn before its bids are considered.
    if (const auto* closed = event.record->as<TaskClosed>(); !closed || !closed->withdrawn)
      dispatch<TaskClosed, TaskPutOff>(*event.record, ended);
    dispatch<BiddingShortened, PricesAgreed>(*event.record, [&](const auto& end) {
      early_ends_.emplace(AuctionName{event.agent, end.auction}, event.time);
    });
    const auto withheld = [&](const auto& message) { on_withheld(event.agent, message.from); };
    dispatch<MessageHeld, DeliveryRefused, SequenceViolation, MessageRefused>(*event.record, withheld);
    if (const auto* placed = event.record->as<BidPlaced>()) on_placed(event, *placed);
    if (const auto* taken = event.record->as<BidTaken>()) on_taken(event, *taken);
    if (const auto* paid = event.record->as<BidderPaid>()) on_paid(event, *paid);
    // Other records must not settle an auction, or its evidence would depend on the routing.
    while (!ended_.empty() && ended_.begin()->first < event.time && reads_record(*event.record->type))
      settle(ended_.extract(ended_.begin()).value().second);
  }

  Time waits_until(Time, Time) const override { return sent_.may_be_held() ? kNever : kStartOfRun; }
  Advisories advisories() const override { return advisories_; }

  Verdict conclude(const RunEnd& run_end) override {
    for (const auto& [name, auction] : open_.all()) judge(name, auction);
    for (const WrongPayment& payment : wrong_payments_) report(payment);
    std::uint64_t undecided = 0;
    for (const WrongPayment& payment : sent_.wrong_payments(faults_, run_end.at)) {
      if (!payment.is_undecided) report(payment);
      undecided += payment.is_undecided;
    }
    if (undecided > 0)
      advisories_.warn("unjudged_cases",
                       fmt::format("the run ended too early to judge {} that a Byzantine auctioneer had not sent",
                                   counted(undecided, "payment")),
                       {{"cases", undecided}});
    if (violation_) {
      Verdict verdict = violation_.verdict(judged_);
      for (const auto& [auctioneer, harm] : harms_) verdict.detail += "; in all, " + text_of(auctioneer, harm);
      return verdict;
    }
    if (judged_ == 0) return {false, "no sealed bid has arrived", 0};
    return {true,
            fmt::format("{} considered, {} paid by the rule", counted(judged_, "sealed bid"), counted(paid_, "award")),
            judged_};
  }

 private:
  struct Arrival {
    EventPlace in;
    bool withheld = false;  ///< a layer has not passed it on
    bool taken = false;
  };
  /// The prices of one bid, by task.
  using Prices = std::map<std::uint64_t, Millionths>;

  /// All violations of one auctioneer.
  struct Harm {
    std::uint64_t bids = 0;      ///< that it has ignored or altered
    std::uint64_t awards = 0;    ///< against the rule
    std::uint64_t payments = 0;  ///< that differ from their awards
    Millionths withheld = 0;     ///< from the rightful winners, by those awards and payments
    std::set<AgentId> bidders;
  };

  std::string text_of(AgentId auctioneer, const Harm& harm) const {
    constexpr std::size_t kNamesMost = 3;
    std::vector<std::string> deeds, names;
    if (harm.bids > 0) deeds.push_back("ignored or altered " + counted(harm.bids, "bid"));
    if (harm.awards > 0) deeds.push_back(fmt::format("made {} against the rule", counted(harm.awards, "award")));
    if (harm.payments > 0) deeds.push_back(fmt::format("made {} not as awarded", counted(harm.payments, "payment")));
    if (harm.withheld > 0) deeds.push_back(fmt::format("withheld {:.6g}", units(harm.withheld)));
    for (const AgentId bidder : harm.bidders)
      if (names.size() < kNamesMost) names.push_back(roster_.name(bidder));
    const std::size_t others = harm.bidders.size() - names.size();
    return fmt::format("{} {}, at the expense of {}{}", roster_.name(auctioneer), join_text(deeds, " and "),
                       join_text(names, ", "), others > 0 ? " and " + counted(others, "other") : "");
  }

  void judge(const AuctionName& name, const OpenAuction& auction) {
    if (auction.awarded.empty() && !closed_.contains(name)) return;  // bidding was not over
    const AuctionReplay replay(auction.for_replay());
    const bool in_rounds = replay.mechanism().in_rounds();
    if (in_rounds && !may_cheat(roster_, name.first)) return;
    violation_.judging(name);
    judge_considered(name, auction, in_rounds);
    if (!in_rounds) judge_payments(name, auction, replay);
  }

  /// Requires that the auction has ended and its deadline has passed.
  void settle(const AuctionName& name) {
    const OpenAuction* auction = open_.find(name);
    if (!auction) return;
    judge(name, *auction);
    open_.forget(name);
    closed_.erase(name);
    early_ends_.erase(name);
    arrived_.erase(name);
    declined_.erase(name);
    erase_auction(placed_, {name.first, name.second, agent(0)});
  }

  void on_placed(const Event& event, const BidPlaced& placed) {
    if (roster_.truthful(event.agent))
      placed_[{placed.auctioneer, placed.auction, event.agent}].try_emplace(placed.task, placed.price);
  }
  void on_sent(const Event& event) {
    if (const auto* declined = event.record ? event.record->innermost().as<BidDeclined>() : nullptr;
        declined && open_.find({event.peer, declined->auction}))
      declined_[{event.peer, declined->auction}].insert(event.agent);
    const Bid* bid = event.record ? event.record->innermost().as<Bid>() : nullptr;
    if (bid && bid->bidder == event.agent && roster_.truthful(event.agent))
      under_way_[{event.agent, event.message}] = {bid->auctioneer, bid->auction};
  }
  void on_delivered(const Event& event) {
    in_process_.erase(event.agent);
    const auto sent = under_way_.find({event.peer, event.message});
    if (sent == under_way_.end() || sent->second.first != event.agent) return;
    const AuctionName name = under_way_.extract(sent).mapped();
    if (!open_.is_forgotten(name) && arrived_[name].try_emplace(event.peer, Arrival{.in = event}).second)
      in_process_[event.agent] = {event.peer, name};
  }
  void on_withheld(AgentId auctioneer, AgentId from) {
    const auto found = in_process_.find(auctioneer);
    if (found == in_process_.end() || found->second.first != from) return;
    if (const auto bids = arrived_.find(found->second.second); bids != arrived_.end())
      bids->second.at(from).withheld = true;
  }
  /// The bid may have come through other agents, or in a form that the checker cannot open.
  void on_taken(const Event& event, const BidTaken& taken) {
    const AuctionName name{event.agent, taken.auction};
    if (placed_.contains({name.first, name.second, taken.bidder}) && roster_.truthful(taken.bidder))
      arrived_[name].try_emplace(taken.bidder, Arrival{.in = event}).first->second.taken = true;
  }

  /// Only the auctions of truthful auctioneers are forgotten, and auction_payments examines their later payments.
  void on_paid(const Event& event, const BidderPaid& paid) {
    if (open_.is_forgotten({event.agent, paid.auction})) return;
    WrongPayment payment{event, paid, std::nullopt};
    if (const auto* auction = open_.find({event.agent, paid.auction}); auction && auction->awarded.contains(paid.task))
      for (const AuctionBook::Award& each : auction->awarded.at(paid.task))
        if (each.award->bidder == paid.bidder) payment = {event, paid, each.said, each.award->payment};
    if (!payment.award || payment.promised != paid.amount) wrong_payments_.push_back(payment);
  }

  void report(const WrongPayment& payment) {
    const auto& [said, paid, award, promised, is_sent, is_undecided] = payment;
    Harm& harm = harms_[said.agent];
    harm.payments++;
    harm.bidders.insert(paid.bidder);
    Subject about{{said.agent, paid.bidder}, {{"auction", paid.auction}, {"task", paid.task}}, {said}};
    std::string objection = "who had no award of it";
    if (award) {
      harm.withheld += promised - paid.amount;
      about.events.insert(about.events.begin(), *award);
      objection = fmt::format("but the award said {}", units(promised));
    }
    violation_.judging({said.agent, paid.auction});
    const std::string deed = is_sent ? fmt::format("paid {}", units(paid.amount)) : "sent no payment";
    fail(fmt::format("at {:.6f} s {} {} to {} for task {}, {}", seconds(said.time), roster_.name(said.agent), deed,
                     roster_.name(paid.bidder), paid.task, objection),
         std::move(about));
  }

  const Prices& prices_of(const AuctionName& name, AgentId bidder) const {
    static const Prices kNone;
    const auto found = placed_.find({name.first, name.second, bidder});
    return found == placed_.end() ? kNone : found->second;
  }
  /// What a truthful bidder has asked for the task, or what the books say of another.
  Millionths price(const AuctionName& name, const BidScored& scored) const {
    const Prices& prices = prices_of(name, scored.bidder);
    const auto found = prices.find(scored.task);
    return found == prices.end() ? scored.price : found->second;
  }

  bool must_count(const Arrival& arrival, Time deadline) const {
    if (arrival.in.time >= deadline) return false;
    return arrival.taken || (!arrival.withheld && !faults_.was_down(arrival.in.agent, {arrival.in.time, deadline}));
  }

  /// The arrivals of the two lowest bids for the task, then the award.
  std::vector<EventPlace> evidence(const AuctionName& name, std::uint64_t task, const EventPlace& award) const {
    std::multimap<Millionths, EventPlace> by_price;
    if (const auto bids = arrived_.find(name); bids != arrived_.end())
      for (const auto& [bidder, arrival] : bids->second)
        if (const Prices& prices = prices_of(name, bidder); prices.contains(task))
          by_price.emplace(prices.at(task), arrival.in);
    std::vector<EventPlace> events;
    for (auto at = by_price.begin(); at != by_price.end() && events.size() < 2; ++at) events.push_back(at->second);
    events.push_back(award);
    return events;
  }

  void judge_considered(const AuctionName& name, const OpenAuction& auction, bool in_rounds) {
    const auto bids = arrived_.find(name);
    if (bids == arrived_.end()) return;
    std::map<std::pair<AgentId, std::uint64_t>, Millionths> considered;
    for (const ScoredBids::Row& scored : auction.bids().rows()) considered[{scored.bidder, scored.task}] = scored.price;
    const Time deadline =
        std::min(auction.opened->deadline, early_ends_.contains(name) ? early_ends_.at(name) : kNever);
    for (const auto& [bidder, arrival] : bids->second) {
      if (!must_count(arrival, deadline)) continue;
      // A bidder may decline a call and bid on its duplicate, when the auction has closed early.
      if (!arrival.taken && declined_[name].contains(bidder)) continue;
      judged_++;
      if (in_rounds && arrival.taken) continue;
      for (const auto& [task, asked] : prices_of(name, bidder)) {
        const auto found = considered.find({bidder, task});
        if (found != considered.end() && found->second == asked) continue;
        harms_[name.first].bids++;
        harms_[name.first].bidders.insert(bidder);
        Subject about{{name.first, bidder}, {{"auction", name.second}, {"task", task}}, {arrival.in}};
        if (const auto awards = auction.awarded.find(task); awards != auction.awarded.end())
          about.events.push_back(awards->second.front().said);
        fail(fmt::format("the bid of {} for task {} reached {} at {:.6f} s, {} before the deadline, and was {}",
                         roster_.name(bidder), task, roster_.name(name.first), seconds(arrival.in.time),
                         rounded(deadline - arrival.in.time),
                         found == considered.end() ? "not considered" : "considered at another price"),
             std::move(about));
      }
    }
  }

  void judge_payments(const AuctionName& name, const OpenAuction& auction, const AuctionReplay& replay) {
    const auto due =
        replay.settle(replay.score(replay.considered(), [&](const BidScored& scored) { return price(name, scored); }));
    for (const auto& [task, awards] : auction.awarded) {
      const auto& [said, award] = awards.front();
      const auto expected = due.find(task - auction.opened->tasks.front().number);
      if (award->attempt != 1 || expected == due.end()) continue;
      paid_++;
      if (expected->second == std::pair(award->bidder, award->payment)) continue;
      Harm& harm = harms_[name.first];
      harm.awards++;
      harm.bidders.insert(expected->second.first);
      if (expected->second.first == award->bidder) harm.withheld += expected->second.second - award->payment;
      fail(fmt::format("at {:.6f} s {} awarded task {} to {} for {}; by the bids that reached it {} has won it for {}",
                       seconds(said.time), roster_.name(name.first), task, roster_.name(award->bidder),
                       units(award->payment), roster_.name(expected->second.first), units(expected->second.second)),
           {{name.first, award->bidder}, {{"auction", name.second}, {"task", task}}, evidence(name, task, said)});
    }
  }

  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  const Roster& roster_;
  FaultTimeline faults_;
  SentPayments sent_;
  Advisories advisories_;
  OpenAuctions open_;
  std::map<AuctionName, std::set<AgentId>> declined_;
  std::set<std::pair<Time, AuctionName>> ended_;                          ///< of truthful auctioneers, by deadline
  std::set<AuctionName> closed_;                                          ///< auctions of which a task has ended
  std::map<std::tuple<AgentId, std::uint64_t, AgentId>, Prices> placed_;  ///< of truthful bidders
  std::map<std::pair<AgentId, std::uint64_t>, AuctionName> under_way_;    ///< by sender and its number for the message
  std::map<AuctionName, std::map<AgentId, Arrival>> arrived_;             ///< the first bid of each truthful bidder
  std::map<AgentId, std::pair<AgentId, AuctionName>> in_process_;  ///< by auctioneer, if its last message was a new bid
  std::map<AuctionName, Time> early_ends_;                         ///< of the bidding
  std::map<AgentId, Harm> harms_;                                  ///< by auctioneer
  std::vector<WrongPayment> wrong_payments_;  ///< They are reported last, because a wrong award explains more.
  std::uint64_t judged_ = 0;
  std::uint64_t paid_ = 0;
  AuctionViolation violation_;
  Subscription demand_;
};

const bool registered = CheckerCatalog::add<AuctionTrust>(
    {.name = "auction_trust",
     .family = "auction",
     .summary = "every timely bid is considered and paid by the rule; also checks Byzantine auctioneers",
     .about = "A case is a sealed bid that has reached its auctioneer. The award and the payment that a Byzantine "
              "auctioneer sends to an honest bidder must agree with each other and with its events. An unsent payment "
              "fails if a Byzantine behaviour has dropped it, but not if a built-in fault only delays or loses it. If "
              "a layer or your own behaviour may hold it, it fails once it is 1 s old at the end, and otherwise gives "
              "a warning. A derived end waits one bound for your behaviour. If a C++ behaviour records no fault and "
              "the stack has layers, the drop shows only once a later award to that bidder has been sent.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

// Conservation: no message between truthful agents goes missing without anybody knowing. Of each copy that was
// submitted
//
//   submitted = received + given up, and its sender was told + in flight
//
// Each copy must be received or given up by its deadline: `within` after it was offered, the network healed, or its
// sender or receiver was last down. A copy has no deadline if one of them stays down or its sender loses its state.
// With `complete: true` nothing that is submitted from heal_at on may be given up or held for ever either,
// unless its sender or receiver never returns or has lost its state. A copy that a restart has lost is not in flight,
// nor is a dropped one that nothing retransmits.
//
// A durable sender keeps the copies that it has accepted across a restart from disk, so these keep their deadline. A
// copy that `after_dead_letter: hold` keeps behind a dead letter has none.

#include "checkers/delivery/dead_letter_gaps.hpp"
#include "checkers/delivery_checker.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/group_stack.hpp"
#include "core/options/liveness_options.hpp"
#include "core/units.hpp"
#include "observers/checkers/delivery/dropped_copies.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/delivery/message_work.hpp"
#include "observers/ledgers/delivery/restart_losses.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/older_work.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {
namespace {

class Conservation final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    Duration within = std::chrono::seconds(10);
    bool complete = false;
    std::optional<bool> after_older_work;
    std::optional<bool> excuse_cut_off;
    static const ParamTable& params() {
      static const auto table =
          delivery_checker_params<Options>()
              .add("within", &Options::within,
                   "time in which a message must be received or given up; it restarts at "
                   "`heal_at` and after downtime of the sender or receiver",
                   {.least = Duration(1)})
              .derived()
              .add("complete", &Options::complete,
                   "also require that no message submitted from `heal_at` on is given up or held "
                   "for ever, unless its sender or receiver stays down or loses its state")
              .add(kAfterOlderWorkOption, &Options::after_older_work, kAfterOlderWorkMeaning)
              .add(kCutExcuseOption, &Options::excuse_cut_off,
                   "give no deadline to a message whose sender retransmits and stays cut off from its receiver, as "
                   "long as other agents can communicate; by default only if `within` is derived");
      return table;
    }
  };
  Conservation(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts),
        within_(options.within),
        complete_(options.complete),
        after_older_work_(options.after_older_work.value_or(false)),
        cuts_(options.excuse_cut_off == true && !complete_ ? connectivity_of(facts) : nullptr),
        excuses_(!options.faulty),
        heal_at_(facts.heal_at),
        guarantees_(durable_guarantees(facts.roster, facts.estimate)),
        estimate_(facts.estimate),
        held_(facts),
        work_(facts),
        losses_(facts, *work_),
        dropped_(facts, work_->timeline()),
        tally_(facts, work_->timeline()) {}

  EventKinds interests() const override { return work_->interests() | dropped_.interests(); }

  bool reads_record(const RecordType& kind) const override {
    return work_.reads_record(kind) || losses_.reads_record(kind) ||
           is_kind_among<MessageSubmitted, MessageReceived, MessageSettled, FaultInjected>(kind);
  }

  void observe(const Event& event) override {
    work_.observe(event);
    if (event.kind != EventKind::emitted) return dropped_.observe(event);
    held_.observe(event);
    if (losses_.applies()) losses_.observe(event);
    if (const auto* received = event.record->as<MessageReceived>())
      check_time(event, received->message, event.agent, "received");
    else if (const auto* settled = event.record->as<MessageSettled>();
             settled && settled->state != "delivered" && !held_.applies_to(event.agent))  // count() checks the others
      check_time(event, {event.agent, settled->life, settled->number}, settled->to, "given up");
  }

  Advisories advisories() const override { return tally_.advisories(); }

  Verdict conclude(const RunEnd& end) override {
    if (cuts_ && has_connected_pair(end.at)) excusing_instant_ = instant_before(end.at);
    if (after_older_work_)
      older_.emplace([this](Time at, const WorkAccount::Visit& visit) { each_owed(at, visit); }, end.at);
    for (const SlowCopy& slow : slow_) note_if_late(slow);
    Totals totals;
    work_->book().each([&](const MessageName& message, AgentId to, const MessageWork::Copy& copy) {
      if (is_judged(message, to, copy, end.at)) count(message, to, copy, end.at, totals);
    });
    check_backlog(end.at);
    tally_.look_for_stop([this](Time at, const WorkAccount::Visit& visit) { each_owed(at, visit); }, end.at);
    if (totals.submitted == 0 && !failed()) return with_cases({false, absence_text(), 0}, tally_.cases());
    if (late_ > 0) {
      Verdict first = first_late_.verdict({});
      first.values.emplace_back("count", late_);
      fail(late_ == 1 ? first.detail : fmt::format("{} ({} were late)", first.detail, late_), std::move(first.subject),
           kLateWork, std::move(first.values));
    }
    std::string detail = fmt::format("{} submitted = {} received + {} given up + {} in flight", totals.submitted,
                                     totals.received, totals.given_up, totals.in_flight);
    if (totals.excused > 0)
      detail += fmt::format(" + {} whose sender or receiver failed{}", totals.excused,
                            totals.cut_off ? " or stayed cut off" : "");
    if (totals.held > 0) detail += fmt::format(" + {} held behind a dead letter", totals.held);
    if (totals.in_flight > 0 && end.at < heal_at_ + within_)
      detail += fmt::format("; the run ended before `within` ({}) had passed, so no missing message was checked",
                            conclave::text(within_));
    if (older_ && older_->has_excused()) detail += kQueuedWorkText;
    Verdict result = verdict(std::move(detail), totals.submitted - totals.in_flight - totals.excused);
    result.detail += guarantees_;
    return with_cases(std::move(result), tally_.cases());
  }

 private:
  struct Totals {
    std::uint64_t submitted = 0, received = 0, given_up = 0, in_flight = 0, excused = 0, held = 0;
    bool cut_off = false;  ///< some of the excused ones are
  };

  /// A copy that was received or given up after `within`.
  struct SlowCopy {
    MessageName message;
    AgentId to;
    MessageWork::Copy before;  ///< its state until then
    std::string_view how;
    EventPlace event;
  };

  std::string absence_text() const {
    bool has_best_effort = false;
    work_->book().each([&](const MessageName&, AgentId, const MessageWork::Copy& copy) {
      has_best_effort = has_best_effort || copy.is_best_effort;
    });
    return has_best_effort ? "no message was submitted that is not best effort" : "no message was submitted";
  }

  static Subject subject(const WorkUnit& copy) {
    return {{copy.owner, copy.peer}, {{"message", copy.number}}, {copy.event}};
  }

  NamedValues values(Time due) const { return {{"work", kMessagesWork}, {"within_ns", within_}, {"deadline_ns", due}}; }

  std::string name(const WorkUnit& copy) const {
    return fmt::format("{} to {}", text({copy.owner, copy.part, copy.number}), roster().name(copy.peer));
  }

  static std::string history(const WorkUnit& copy) {
    const std::string submitted = fmt::format("submitted at {:.6f} s", seconds(copy.started));
    if (copy.started - copy.offered < std::chrono::milliseconds(1)) return submitted;
    return fmt::format("offered at {:.6f} s, {}", seconds(copy.offered), submitted);
  }

  /// Reports the oldest overdue request of each sender.
  void check_backlog(Time end) {
    AgentId reported = kNobody;
    work_->each_unsubmitted(end, [&](const WorkUnit& request) {
      if (!is_owed(request.owner, request.owner, {request.offered, request.offered})) return;
      const Time due = after_older_work(request, tally_.deadline(request, within_));
      if (tally_.add(request, due, end) != Timeliness::overdue || request.owner == reported) return;
      reported = request.owner;
      fail(fmt::format("request {} of {}, offered at {:.6f} s, was never submitted", request.number,
                       roster().name(request.owner), seconds(request.offered)),
           {{request.owner}, {{"request", request.number}}, {}}, kUnstartedWork, values(due));
    });
  }

  Time after_older_work(const WorkUnit& copy, Time due) {
    if (!older_) return due;
    if (excuses_) return older_->deadline(copy, due, within_, work_->timeline(), copy.peer);
    return older_->deadline({.offered = copy.offered, .ended = copy.ended}, due, within_, work_->timeline());
  }

  /// False if the cuts have stopped all service.
  bool has_connected_pair(Time end) const {
    bool found = false;
    work_->book().each([&](const MessageName& message, AgentId to, const MessageWork::Copy& copy) {
      found = found || (copy.received && to != message.author && is_owed(message.author, to, {end, end}) &&
                        !cuts_->separates(message.author, to, instant_before(end)));
    });
    return found;
  }

  /// The layer then follows its own schedule of attempts, which can take much longer than `within`. A cut that begins
  /// after the deadline excuses nothing.
  bool stays_cut_off(const WorkUnit& copy) const {
    if (!excusing_instant_ || copy.state == WorkState::completed || !is_cut(copy, *excusing_instant_)) return false;
    const Time due = std::min(std::max(copy.offered, heal_at_) + within_, excusing_instant_->until);
    const auto retransmits = [](const ComponentInfo* layer) {
      return layer->traits.stack.role == StackRole::reliability;
    };
    return is_cut(copy, instant_before(due)) &&
           std::ranges::any_of(stack_layers(estimate_, roster().group_of(copy.owner)), retransmits);
  }

  /// An author's own copy depends on the members that order it.
  bool is_cut(const WorkUnit& copy, TimeWindow during) const {
    if (copy.peer != copy.owner) return cuts_->separates(copy.owner, copy.peer, during);
    return cuts_->separates_any(copy.owner, roster().group_of(copy.owner).agents, during);
  }

  /// kNever if the copy need not arrive.
  Time deadline(const WorkUnit& copy) {
    if (stays_cut_off(copy)) return kNever;
    return after_older_work(
        copy, excuses_ ? tally_.deadline(copy, within_, copy.peer) : std::max(copy.offered, heal_at_) + within_);
  }

  /// False if it is best effort, or if its sender or receiver was excused for good before its end or deadline, unless a
  /// link dropped it.
  bool is_judged(const MessageName& message, AgentId to, const MessageWork::Copy& copy, Time end) {
    if (copy.is_best_effort) return false;
    if (is_owed(message.author, to, {copy.submitted, copy.is_open() ? end : copy.submitted + copy.took})) return true;
    if (copy.is_open() && judges(message.author) && judges(to) && dropped_.is_lost(message, to, end)) return true;
    if (!is_promised(message.author, to, copy.submitted)) return false;

    // An excuse that only interrupts the deadline can still use up the attempts.
    const Time due = deadline(work_->resumed_unit_of(message, to, copy));
    return due != kNever && (!copy.given_up || is_owed(message.author, to, {copy.submitted, due}));
  }

  /// The copy is received or given up in this event. Only the first of the two must meet the deadline.
  void check_time(const Event& event, const MessageName& message, AgentId to, std::string_view how) {
    const std::optional<MessageWork::Copy>& before = work_->before();
    if (before && before->is_best_effort) return;
    if (!before || !before->is_open() || !is_promised(message.author, to, before->submitted)) return;
    if (event.time <= work_->unit_of(message, to, *before).offered + within_) return;
    const SlowCopy slow{message, to, *before, how, event};
    after_older_work_ || cuts_ ? slow_.push_back(slow) : note_if_late(slow);  // older copies can still arrive
  }

  void note_if_late(const SlowCopy& slow) {
    WorkUnit resumed = work_->resumed_unit_of(slow.message, slow.to, slow.before);
    resumed.ended = slow.event.time;
    if (const Time due = deadline(resumed); slow.event.time > due)
      note_late(work_->unit_of(slow.message, slow.to, slow.before), slow.how, slow.event.time, due, slow.event);
  }

  void note_late(const WorkUnit& copy, std::string_view how, Time at, Time due, const std::optional<EventPlace>& in) {
    if (late_++ > 0) return;
    Subject about = subject(copy);
    if (in) about.events.push_back(*in);
    first_late_.note(fmt::format("{}, {}, was {} at {:.6f} s, but `within` allows {:.6f} s", name(copy), history(copy),
                                 how, seconds(at), seconds(due)),
                     std::move(about), kLateWork, values(due));
  }

  /// True if the sender or receiver was down in the window, and then stayed down or came back without its state.
  bool has_lost_an_end(const WorkUnit& copy, TimeWindow during, Time end) const {
    const FaultTimeline& faults = work_->timeline();
    for (const AgentId id : {copy.owner, copy.peer})
      for (const Downtime& downtime : faults.downtimes(id, during)) {
        if (!excuses_ || !downtime.window.overlaps(during)) continue;
        const Time back = downtime.window.until;
        if (back >= end || faults.lost_state(id, {back, back + Duration(1)}, StateOwner::delivery_layers)) return true;
      }
    return false;
  }

  /// True if no crash of the sender can explain why the copy is missing: it cannot retransmit, and a later copy has
  /// arrived. An outage also drops what is on its way.
  bool has_left_for_good(const WorkUnit& copy) {
    const auto downtimes = work_->timeline().downtimes(copy.owner);
    if (downtimes.empty() || std::ranges::count(downtimes, Downtime::Cause::host_off, &Downtime::cause) > 0)
      return false;
    const Group& group = roster().group_of(copy.owner);
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
    const bool is_described = protocol && protocol->built_in && estimate_.options(group.name, group.protocol);
    if (!is_described || !stack_layers(estimate_, group).empty()) return false;
    if (!last_received_) {
      auto& last = last_received_.emplace();
      work_->book().each([&](const MessageName& message, AgentId to, const MessageWork::Copy& mark) {
        if (mark.received) last[{message.author, message.life, to}] = message.number;
      });
    }
    return (*last_received_)[{copy.owner, copy.part, copy.peer}] > copy.number;
  }

  /// The copies that show whether the layers still deliver.
  void each_owed(Time end, const WorkAccount::Visit& visit) const {
    work_->account().owed().each_listed(end, [&](const WorkUnit& copy) {
      if (!judges(copy.owner) || (copy.peer != kNobody && !judges(copy.peer))) return;

      // A receiver that is excused for good shows no service either, because it may be the only one that gets anything.
      const TimeWindow open{copy.offered, std::min(copy.ended, end)};
      if (excuses_ && AgentExcuses(roster()).for_work(copy.peer, open, copy.owner).is_permanent) return;

      const bool is_excused =
          copy.state == WorkState::open && (work_->timeline().down(copy.peer, end) ||
                                            held_for_ever_.contains({{copy.owner, copy.part, copy.number}, copy.peer}));
      if (!is_excused && !stays_cut_off(copy)) visit(copy);
    });
  }

  /// Requires the copies in the order of the book.
  bool is_held(const MessageName& message, AgentId to, const MessageWork::Copy& copy) {
    // A receiver without state does not know that it had a dead letter.
    const bool lacks = !copy.received || (copy.given_up && work_->timeline().lost_state(to, {}));
    return lacks && held_.waits(message, to, copy.given_up);
  }

  void count(const MessageName& message, AgentId to, const MessageWork::Copy& mark, Time end, Totals& totals) {
    const WorkUnit copy = work_->unit_of(message, to, mark);
    const bool held = is_held(message, to, mark);
    totals.submitted++;
    const bool is_prompt = mark.received && copy.ended <= copy.offered + within_;  // nearly all
    Time due = is_prompt ? copy.offered + within_ : deadline(work_->resumed_unit_of(message, to, mark));
    if (due == kNever && mark.is_open() && dropped_.is_lost(message, to, end))  // No agent has omitted it.
      due = deadline_after_downtimes(copy, within_, heal_at_, work_->timeline(), to);
    if (due == kNever && mark.is_open() && has_left_for_good(copy))
      due = deadline({.peer = to, .offered = copy.offered});
    if (mark.received && losses_.is_lost(message, to)) {
      fail_as_lost(copy, "was lost in a restart of its receiver, whose handler had not returned");
    } else if (mark.received) {
      totals.received++;
      // One that was given up in time may still arrive at any time.
      tally_.add(copy, mark.given_up && copy.ended > due ? kNever : due, end, within_);
    } else if (mark.given_up) {
      totals.given_up++;
      // A held copy can be given up at any time, when its receiver stops answering.
      count_given_up(copy, held ? kNever : due, end);
    } else if (held) {
      totals.held++;
      held_for_ever_.emplace(message, to);
      count_undelivered(copy, {kStartOfRun, kNever}, end, "is held for ever behind a dead letter");
    } else if (due > end && losses_.is_lost(message, to)) {
      fail_as_lost(copy, "was lost in a restart of its receiver");
    } else if (due > end && due != kNever && roster().truthful(copy.owner) && dropped_.is_lost(message, to, end)) {
      fail_as_lost(copy, "was dropped, and no layer retransmits it");
    } else if (tally_.add(copy, due, end) == Timeliness::overdue) {
      fail(
          fmt::format("{}, {}, was neither received nor given up by {:.6f} s", name(copy), history(copy), seconds(due)),
          subject(copy), kUnfinishedWork, values(due));
    } else {
      (due == kNever ? totals.excused : totals.in_flight)++;
      totals.cut_off = totals.cut_off || stays_cut_off(copy);
    }
  }

  bool must_arrive(const WorkUnit& copy) const { return complete_ && copy.started >= heal_at_; }

  void count_given_up(const WorkUnit& copy, Time due, Time end) {
    if (held_.applies_to(copy.owner) && copy.ended > due) note_late(copy, "given up", copy.ended, due, {});
    if (!must_arrive(copy)) return void(tally_.add(copy, due, end));
    if (copy.ended > due) return fail_as_lost(copy, "was given up");
    count_undelivered(copy, {copy.started, copy.ended + Duration(1)}, end, "was given up");
  }

  /// A fault within `during` can excuse it.
  void count_undelivered(const WorkUnit& copy, TimeWindow during, Time end, std::string_view fate) {
    must_arrive(copy) && !has_lost_an_end(copy, during, end) ? fail_as_lost(copy, fate) : tally_.add_excused();
  }

  void fail_as_lost(const WorkUnit& copy, std::string_view fate) {
    tally_.add_violated();
    fail(fmt::format("{} {}", name(copy), fate), subject(copy), kFailedWork, {{"work", kMessagesWork}});
  }

  const Duration within_;
  const bool complete_;
  const bool after_older_work_;
  const Connectivity* const cuts_;              ///< null unless lasting cuts are an excuse
  std::optional<TimeWindow> excusing_instant_;  ///< the end of the run, if the cuts that last until then are an excuse
  const bool excuses_;                          ///< downtime and lost state
  const Time heal_at_;
  const std::string guarantees_;
  const NetworkEstimate& estimate_;
  HeldCopies held_;
  WorkView<MessageWork> work_;
  RestartLosses losses_;
  DroppedCopies dropped_;
  DeadlineTally tally_;
  std::optional<OlderWork> older_;  ///< made at the end
  std::vector<SlowCopy> slow_;      ///< whose deadlines are known only then
  std::set<std::pair<MessageName, AgentId>> held_for_ever_;
  /// By author, life and receiver: the highest number that has arrived. Made at its first use.
  std::optional<std::map<std::tuple<AgentId, std::uint64_t, AgentId>, std::uint64_t>> last_received_;
  std::uint64_t late_ = 0;
  Violation first_late_;
};

const bool registered = CheckerCatalog::add<Conservation>(
    {.name = "conservation",
     .family = "delivery",
     .summary = "every message is delivered, reported to its sender as given up, or still in flight",
     .about = "A case is a message for one receiver. One that is in flight is undecided. A message need not "
              "arrive if its sender or receiver stays down, or if its sender loses its state while it could still "
              "send it. With a derived bound, that also applies if the two stay cut off while others can communicate. "
              "Nothing can retransmit a dropped message whose sender has no layers but `witness` and `at_most_once`, "
              "so the check then fails without waiting for the deadline. A copy that a durable sender lost before "
              "accepting it is excused, but an accepted one is not.",
     .traits = {.links = LinkAssumption::reliable,
                .checker = {.property = PropertyKind::liveness},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

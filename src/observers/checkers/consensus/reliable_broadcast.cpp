// Reliable broadcast: the five promises (Cachin, Guerraoui, Rodrigues, "Introduction to Reliable and Secure Distributed
// Programming", 2011, section 3.10), for honest agents of one group.
//
//   validity         what an honest origin broadcasts, everyone delivers
//   no duplication   nobody delivers a broadcast twice
//   integrity        what is delivered as an honest origin's, that origin has broadcast
//   consistency      no two deliver different values for one broadcast
//   totality         what one delivers, everyone delivers
//
// Validity and totality are promises of something to come: they count within a bound from the offer or the first
// delivery, or from heal_at when the network was still broken then. What is due after the end is not judged. They are
// made on links that lose nothing: who was off meanwhile is not owed what it has missed, but held to all else. A
// paused agent misses nothing, so its bound counts from the end of the pause.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/options/liveness_options.hpp"
#include "core/options/time_window.hpp"
#include "core/quorum.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/consensus/broadcast_offers.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/older_work.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/broadcast_events.hpp"

namespace conclave {
namespace {

class ReliableBroadcast final : public Checker, public EndDemand {
 public:
  struct Options {
    Duration within = std::chrono::seconds(1);
    std::optional<bool> after_older_work;
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .add("within", &Options::within, "time from the offer in which all must deliver",
                                         {.least = std::chrono::nanoseconds(1)})
                                    .derived()
                                    .add(kAfterOlderWorkOption, &Options::after_older_work, kAfterOlderWorkMeaning);
      return table;
    }
  };

  ReliableBroadcast(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        heal_at_(facts.heal_at),
        within_(options.within),
        after_older_work_(options.after_older_work.value_or(false)),
        offers_(facts),
        timeline_(offers_->timeline()),
        tally_(facts, timeline_),
        held_open_(hold_open(facts, *this)) {}

  EventKinds interests() const override { return offers_->interests(); }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<BroadcastStarted, BroadcastDelivered>(kind) || offers_.reads_record(kind);
  }

  void observe(const Event& event) override {
    offers_.observe(event);
    if (event.kind != EventKind::emitted || !roster_.truthful(event.agent)) return;
    if (const auto* started = event.record->as<BroadcastStarted>()) {
      Broadcast& broadcast = broadcasts_[{event.agent, started->number}];
      broadcast.started = Said{started->digest, event};
    } else if (const auto* delivered = event.record->as<BroadcastDelivered>()) {
      on_delivered(event, *delivered);
    }
  }

  /// The broadcast of a Byzantine origin is no unit of work, so only this demand lets the run reach its deadline.
  Time latest_deadline(Time) const override {
    Time latest = kStartOfRun;
    for (const auto& [name, broadcast] : broadcasts_) {
      if (broadcast.started || !broadcast.first) continue;
      const AgentRange group = roster_.group_of(broadcast.first->at.agent).agents;
      for (const AgentId id : group) {
        if (!roster_.truthful(id) || broadcast.delivered.contains(group.rank(id))) continue;
        if (const Time due = due_of(id, broadcast.first->at.time, heal_at_); due != kNever)
          latest = std::max(latest, due + Duration(1));
      }
    }
    return latest;
  }
  Time waits_until(Time faults_end, Time) const override { return latest_deadline(faults_end); }

  Advisories advisories() const override { return tally_.advisories(); }

  Verdict conclude(const RunEnd& end) override {
    if (after_older_work_)
      older_.emplace([this](Time, const WorkAccount::Visit& visit) { each_delivered(visit); }, end.at);
    for (const auto& [name, broadcast] : broadcasts_) judge(name, broadcast, end.at);
    offers_->each_unstarted(end.at, [&](const WorkUnit& unit) { judge_unstarted(unit, end.at); });
    tally_.look_for_stop(end.at);
    return with_cases(worded_verdict(), tally_.cases());
  }

 private:
  Verdict worded_verdict() const {
    if (violation_) return violation_.verdict(judged_);
    if (judged_ == 0) return {false, "no broadcast could be judged: none was begun early enough before the end", 0};
    std::string detail =
        fmt::format("{}, {}", counted(judged_, "broadcast"), counted(deliveries_, "delivery", "deliveries"));
    if (unjudged_ > 0)
      detail += fmt::format("; {} begun too late to judge", counted(unjudged_, "other was", "others were"));
    return {true, std::move(detail), judged_};
  }

  struct Name {
    AgentId origin;
    std::uint64_t number;
    auto operator<=>(const Name&) const = default;
  };
  struct Said {
    Digest digest;
    EventPlace at;
  };
  struct Broadcast {
    std::optional<Said> started;           ///< by an honest origin
    std::optional<Said> first;             ///< delivery
    VoteSet delivered;                     ///< by whom
    Time last{};                           ///< when the last of them did that had never been down
    std::map<AgentId, Time> delivered_at;  ///< of agents that have been down or can lose their state
    VoteSet repeated;                      ///< those that delivered it again after losing their state

    std::vector<EventPlace> events() const {
      std::vector<EventPlace> all;
      for (const auto& said : {started, first})
        if (said) all.push_back(said->at);
      return all;
    }
  };

  /// The broadcasts of honest origins that some agent has delivered. Each ends with its last delivery.
  void each_delivered(const WorkAccount::Visit& visit) const {
    for (const auto& [name, broadcast] : broadcasts_)
      if (broadcast.started && broadcast.first)
        visit({.offered = offers_->offered(name.origin, name.number, broadcast.started->at.time),
               .ended = broadcast.last,
               .state = WorkState::completed});
  }

  /// When the agent must have delivered a broadcast; kNever if it is excused for good, or may have missed messages
  /// while it was down. The bound counts from `turn` at the earliest.
  Time due_of(AgentId id, Time begun, Time turn) const {
    const Time due = work_deadline({.owner = id, .offered = begun, .started = begun}, within_, turn, timeline_);
    return timeline_.lost_inputs(id, {begun, due}) ? kNever : due;
  }

  void on_delivered(const Event& event, const BroadcastDelivered& delivered) {
    const AgentRange group = roster_.group_of(event.agent).agents;
    const Name name{delivered.origin, delivered.number};
    Broadcast& broadcast = broadcasts_[name];
    deliveries_++;
    const auto earlier = broadcast.delivered_at.find(event.agent);
    const bool forgotten =
        earlier != broadcast.delivered_at.end() &&
        timeline_.lost_state(event.agent, {earlier->second, event.time + Duration(1)}, StateOwner::protocol);
    if (!broadcast.delivered.add(group.rank(event.agent), group.count) && !forgotten)
      fail(name, "duplicate",
           fmt::format("no duplication: {} delivered {} again at {:.6f} s", roster_.name(event.agent), text(name),
                       seconds(event.time)));
    if (!broadcast.first) broadcast.first = Said{delivered.digest, event};
    const bool steady = timeline_.downtimes(event.agent).empty() &&
                        !AgentExcuses(roster_).for_work(event.agent, {kStartOfRun, event.time});
    if (steady) broadcast.last = event.time;
    if (!steady || !roster_.planned_faults(event.agent).empty()) broadcast.delivered_at[event.agent] = event.time;
    if (forgotten) broadcast.repeated.add(group.rank(event.agent), group.count);
    if (broadcast.first->digest != delivered.digest)
      fail(name, "inconsistent",
           fmt::format("consistency: {} delivered {} as {} at {:.6f} s, but {} as {} at {:.6f} s",
                       roster_.name(event.agent), text(name), delivered.digest.text(), seconds(event.time),
                       roster_.name(broadcast.first->at.agent), broadcast.first->digest.text(),
                       seconds(broadcast.first->at.time)));
  }

  // Judged at the end: where messages take no time, a delivery can stand before its broadcast in the same instant.
  void judge(const Name& name, const Broadcast& broadcast, Time end) {
    if (broadcast.first && roster_.truthful_at(name.origin, broadcast.first->at.time) &&
        (!broadcast.started || broadcast.started->digest != broadcast.first->digest))
      fail(name, "forged",
           fmt::format("integrity: {} delivered {} as {} at {:.6f} s, which its origin never broadcast",
                       roster_.name(broadcast.first->at.agent), text(name), broadcast.first->digest.text(),
                       seconds(broadcast.first->at.time)));
    EventPlace begun = (broadcast.started ? *broadcast.started : *broadcast.first).at;
    const Time offered = broadcast.started ? offers_->offered(name.origin, name.number, begun.time) : begun.time;
    if (!timeline_.was_down(name.origin, {offered, begun.time})) begun.time = offered;
    if (broadcast.first || !AgentExcuses(roster_, Standing::withholding).for_event(name.origin, begun.time))
      judge_liveness(name, broadcast, begun, end);
  }

  void judge_unstarted(const WorkUnit& unit, Time end) {
    if (AgentExcuses(roster_, Standing::withholding).for_event(unit.owner, unit.offered)) return;
    Time due = tally_.deadline(unit, within_);
    if (older_) due = older_->deadline(unit, due, within_, timeline_);
    if (tally_.add(unit, due, end) != Timeliness::overdue) return;
    judged_ += unit.count;
    if (violation_) return;
    violation_.note(fmt::format("validity: {}, offered at {:.6f} s, was never begun", text({unit.owner, unit.number}),
                                seconds(unit.offered)),
                    {{unit.owner}, {{"broadcast", unit.number}}, {}}, kUnstartedWork, {{"deadline_ns", due}});
  }

  void judge_liveness(const Name& name, const Broadcast& broadcast, const EventPlace& begun, Time end) {
    const Time turn =
        older_ ? std::max(heal_at_, older_->served_until(begun.time, broadcast.first ? broadcast.last : kNever))
               : heal_at_;
    // An origin that is down may not have sent everything. Then the bound counts from the first delivery.
    const Time origin_due = broadcast.started ? due_of(name.origin, begun.time, turn) : kStartOfRun;
    if (origin_due == kNever && !broadcast.first) return tally_.add_excused();
    const Time from = origin_due == kNever ? broadcast.first->at.time : begun.time;
    const Time due = std::max(std::max(from, turn) + within_, origin_due == kNever ? kStartOfRun : origin_due);
    const AgentRange group = roster_.group_of(begun.agent).agents;
    std::uint32_t missing = 0;
    AgentId example = kNobody;
    std::optional<Time> pending;  // the latest deadline that lies after the end
    Time late = broadcast.last > due ? broadcast.last : kStartOfRun;
    for (const AgentId id : group) {
      const Time own_due = std::max(due, due_of(id, begun.time, turn));
      const auto delivered = broadcast.delivered_at.find(id);
      if (delivered != broadcast.delivered_at.end() && delivered->second > own_due &&
          !broadcast.repeated.contains(group.rank(id)))
        late = std::max(late, delivered->second);
      if (broadcast.delivered.contains(group.rank(id)) || own_due == kNever) continue;
      if (own_due > end) pending = std::max(pending.value_or(own_due), own_due);
      if (own_due <= end) missing++, example = id;
    }
    if (missing > 0 || (late > due && !pending))
      tally_.add_violated();
    else
      tally_.add_broadcast(begun.time, broadcast.first ? broadcast.first->at.time : kNever, pending, end, within_);
    if (missing == 0 && pending) return void(unjudged_++);
    judged_++;
    if (missing > 0)
      fail(name, kUnfinishedWork,
           fmt::format("{}: {}{} had not delivered {}, due at {:.6f} s", broadcast.first ? "totality" : "validity",
                       roster_.name(example),
                       missing == 1 ? "" : fmt::format(" and {} other{}", missing - 1, missing == 2 ? "" : "s"),
                       text(name), seconds(due)),
           {{"receiver", roster_.name(example)}, {"missing", missing}, {"deadline_ns", due}});
    if (missing == 0 && late > due)
      fail(name, kLateWork,
           fmt::format("totality: {} was delivered by everyone only at {:.6f} s, due at {:.6f} s", text(name),
                       seconds(late), seconds(due)),
           {{"ended_ns", late}, {"deadline_ns", due}});
  }

  std::string text(const Name& name) const {
    return fmt::format("broadcast {} of {}", name.number, roster_.name(name.origin));
  }
  void fail(const Name& name, std::string_view kind, std::string what, NamedValues values = {}) {
    violation_.note(std::move(what), {{name.origin}, {{"broadcast", name.number}}, broadcasts_[name].events()}, kind,
                    std::move(values));
  }

  const Roster& roster_;
  const Time heal_at_;
  const Duration within_;
  const bool after_older_work_;
  std::optional<OlderWork> older_;
  WorkView<BroadcastOffers> offers_;
  const FaultTimeline& timeline_;
  BroadcastTally tally_;
  std::map<Name, Broadcast> broadcasts_;
  std::uint64_t deliveries_ = 0;
  std::uint64_t judged_ = 0;
  std::uint64_t unjudged_ = 0;
  Violation violation_;
  const Subscription held_open_;
};

const bool registered = CheckerCatalog::add<ReliableBroadcast>(
    {.name = "reliable_broadcast",
     .family = "consensus",
     .summary = "validity, no duplication, integrity, consistency and totality of broadcasts",
     .about = "A case is a broadcast that an honest agent must deliver. An agent is excused if it may have missed "
              "messages in a crash or outage.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

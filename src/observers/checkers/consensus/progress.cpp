// Progress: every request of an honest client completes within a bound. The bound counts from the moment the workload
// offers it (request_work.hpp), or from heal_at when the network was still broken then. It starts again when the
// client is back from being down, and nothing is owed for a request that a crash has lost. Requests whose bound lies
// beyond the end of the run are not judged, and that is said; a run in which nothing could be judged does not hold, for
// it has shown nothing. If replicas have a workload of their own, its units are judged instead of their bundles. Each
// planned change of members has the same bound, and so has each unit that a protocol marks with work events.
// Without `stop_at`, the requests of clients whose replicas have lost their quorum for good are overdue at once.
//
// Theory counts such bounds in Δ, the longest that a message takes once the network is well. With `delta` and `deltas`
// the bound is their product, and the premise is checked too: a message that was sent after heal_at and took longer
// than Δ fails the check, for then nothing was owed and nothing is shown.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/options/liveness_options.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/work/derived_end.hpp"
#include "observers/checkers/met_bound.hpp"
#include "observers/ledgers/consensus/lost_quorums.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"
#include "observers/ledgers/consensus/mempool_outages.hpp"
#include "observers/ledgers/consensus/mempool_stops.hpp"
#include "observers/ledgers/consensus/request_work.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/older_work.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/starved_owner.hpp"
#include "observers/ledgers/user_work.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {
namespace {

/// Only users' components mark their units of work with events.
bool may_mark_work(const Group& group, const RunFacts& facts) {
  std::vector<const ComponentInfo*> stack = stack_layers(facts.estimate, group);
  if (const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol)) stack.push_back(protocol);
  return !std::ranges::all_of(stack, &ComponentInfo::built_in);
}

class Progress final : public Checker, public EndDemand {
 public:
  struct Options {
    Duration within = std::chrono::seconds(5);
    Duration delta{};
    std::uint32_t deltas = 0;
    std::optional<bool> after_older_work;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("within", &Options::within,
                   "time in which a request must complete, including its wait in a client that is no closed loop",
                   {.least = std::chrono::nanoseconds(1)})
              .derived()
              .only_if("deltas is 0")
              .add("delta", &Options::delta,
                   "Δ: upper bound on message delay after `heal_at` (GST), which is also checked")
              .add("deltas", &Options::deltas, "the bound as a multiple of Δ, instead of `within`")
              .add(kAfterOlderWorkOption, &Options::after_older_work, kAfterOlderWorkMeaning);
      return table;
    }
  };

  Progress(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        estimate_(facts.estimate),
        heal_at_(facts.heal_at),
        delta_(options.delta),
        within_(options.deltas > 0 ? options.delta * std::int64_t{options.deltas} : options.within),
        after_older_work_(options.after_older_work.value_or(false)),
        requests_(facts),
        tally_(facts, requests_->timeline()),
        changes_(facts),
        bundling_(facts.roster.size()),
        marking_(facts.roster.size()),
        served_(facts.roster.size()),
        demand_(hold_open(facts, *this)) {
    for (const Group& group : roster_.groups()) {
      const bool bundles = bundles_its_work(group) && offered_load(facts.estimate, group.agents);
      const bool marks = may_mark_work(group, facts);
      for (const AgentId id : group.agents) {
        bundling_[index(id)] = bundles;
        marking_[index(id)] = marks;
      }
      if (bundles) bundled_kinds_.insert(served_by(group));
      if ((bundles || marks) && !marked_) marked_.emplace(facts);
    }

    // Users' components are under test, so their traits do not prove that they need a quorum.
    if (facts.stop_at == Time(kNoStopAt) && std::ranges::count(marking_, true) == 0)
      facts_for_early_end_.emplace(facts);
  }

  static void check(const Options& options, const RunFacts&, const Value& written, Diagnostics& diagnostics) {
    if ((options.deltas > 0) == (options.delta > Duration::zero())) return;
    const Value* key = written.find(options.deltas > 0 ? "deltas" : "delta");
    diagnostics.error(key ? key->at : written.at, "a bound in Δ takes both `delta` and `deltas`",
                      "such as `progress: { delta: 10ms, deltas: 40 }`");
  }

  EventKinds interests() const override {
    return requests_->interests() | EventKinds{EventKind::dropped} |
           (delta_ > Duration::zero() ? EventKinds{EventKind::delivered} : EventKinds{});
  }

  bool reads_record(const RecordType& kind) const override {
    return requests_.reads_record(kind) || changes_.reads_record(kind) || (marked_ && marked_->reads_record(kind));
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::delivered) return note_delay(event);
    if (event.kind == EventKind::dropped) return tally_.note_drop(event);
    requests_.observe(event);
    changes_.observe(event);
    if (marked_) marked_->observe(event);
  }

  /// Only an open request counts, because a system that answers late can still complete the work that depends on it.
  bool has_failed(Time now) const override {
    const WorkAccount::Source requests = judged_requests();
    OlderWork older(requests, now);
    bool is_overdue = false;
    requests(now, [&](const WorkUnit& unit) {
      is_overdue = is_overdue || (unit.state == WorkState::open && deadline(unit, older) < now);
    });
    return is_overdue;
  }

  std::vector<AgentRange> stranded_clients(Time now) const override {
    if (!facts_for_early_end_ || requests_->clients().incomplete().empty()) return {};
    const auto owed_requests = [this](Time at, const WorkAccount::Visit& visit) {
      judged_requests()(at, [&](const WorkUnit& unit) {
        if (unit.state == WorkState::open && tally_.deadline(unit, within_) != kNever) visit(unit);
      });
    };
    return clients_without_quorum(owed_requests, *facts_for_early_end_, requests_->timeline(), now);
  }

  Advisories advisories() const override {
    Advisories all = tally_.advisories();
    if (may_starve() && starved_owner() == kNobody)
      all.note("unjudged_cases",
               fmt::format("work had been open for {} when the run ended, which is within the bound of {}; a later "
                           "`stop_at` would show whether it is ever served",
                           rounded(longest_unjudged_), rounded(within_)),
               {{"cases", unjudged_}});
    return all;
  }

  Verdict conclude(const RunEnd& end) override {
    if (!end.interrupted) stranded_ = stranded_clients(end.at);
    const auto all_requests = [this](Time at, const WorkAccount::Visit& visit) { requests_->each(at, visit); };
    mempool_outages_ = MempoolOutages(estimate_, requests_->timeline(), all_requests, end.at);
    const std::string kinds = judge_all(end.at);
    CaseCounts cases = tally_.cases();
    if (!violation_) cases.unserved_since = std::min(cases.unserved_since, mempool_stopped_at_);

    Verdict verdict = with_cases(worded_verdict(kinds), cases);
    if (const AgentId owner = starved_owner(); owner != kNobody)
      verdict.values.emplace_back(kStarvedOwner, roster_.name(owner));
    return verdict;
  }

 private:
  bool may_starve() const {
    // A queue that is served makes completed requests slow too, so only a much longer wait suggests starvation.
    constexpr std::int64_t kWaitPerLatency = 4;
    return longest_unjudged_ > std::chrono::seconds(1) && longest_unjudged_ / kWaitPerLatency > longest_latency_ &&
           !violation_ && tally_.cases().unserved_since == kNever;
  }

  /// Returns kNobody unless the longest wait has taken most of the run, or its owner was never served. A shorter wait
  /// at the end can be that of a single lost message.
  AgentId starved_owner() const {
    if (!may_starve() || longest_waiter_ == kNobody) return kNobody;
    return has_waited_most_of_run_ || !served_[index(longest_waiter_)] ? longest_waiter_ : kNobody;
  }

  Verdict worded_verdict(const std::string& kinds) const {
    if (delta_ > Duration::zero() && slowest_ > delta_)
      return {false,
              fmt::format("a message to {} took {} after the network was to be well, more than Δ = {}",
                          roster_.name(slowest_to_), rounded(slowest_), rounded(delta_)),
              judged_,
              {{slowest_to_}, {}, {}}};
    const std::string work = judged_ == 1 ? counted_work(1, kinds) : fmt::format("{} {}", judged_, kinds);
    if (violation_) {
      Verdict verdict = violation_.verdict(judged_);
      verdict.detail = fmt::format("{} of {} missed {} deadline. The first: {}", tally_.cases().violated, work,
                                   judged_ == 1 ? "its" : "their", earliest_missed_.verdict(judged_).detail);
      if (has_judged_early_) verdict.detail += "; the run ended early, because no quorum can return";
      verdict.values.emplace_back("count", tally_.cases().violated);
      return verdict;
    }
    const std::string outage = fmt::format("{} excused, because more than f clients of the mempool were faulty",
                                           counted(without_mempool_, "transaction was", "transactions were"));
    if (judged_ == 0 && without_mempool_ > 0) return {false, outage, 0};
    if (judged_ == 0) return {false, "no request could be judged: none was issued early enough before the end", 0};
    std::string detail = fmt::format("{} within {}", work, rounded(within_));
    if (delta_ > Duration::zero())
      detail += fmt::format(" = {} Δ, the slowest after {:.1f} Δ", within_ / delta_, seconds(worst_) / seconds(delta_));
    if (refused_ > 0) detail += fmt::format("; {} of them were refused", refused_);
    if (without_mempool_ > 0) detail += "; " + outage;
    if (unjudged_ > 0)
      detail += fmt::format("; {} issued too late to judge", counted(unjudged_, "other was", "others were"));
    return met_bound(std::move(detail), judged_, has_queued_, heal_at_);
  }

  /// Between honest agents: nobody promises anything about the others.
  void note_delay(const Event& event) {
    const Duration took(static_cast<std::int64_t>(event.amount));
    if (event.time - took < heal_at_ || took <= slowest_) return;
    const TimeWindow in_flight{event.time - took, event.time};
    if (AgentExcuses(roster_).for_work(event.agent, in_flight) || AgentExcuses(roster_).for_work(event.peer, in_flight))
      return;
    if (requests_->timeline().was_down(event.agent, in_flight) || is_slow(event.agent, in_flight)) return;
    slowest_ = took;
    slowest_to_ = event.agent;
  }

  /// The delay of a message includes its wait for a receiver that is busy, so a slow receiver adds to it.
  bool is_slow(AgentId id, TimeWindow during) const {
    const auto faults = roster_.planned_faults(id);
    return std::any_of(faults.begin(), faults.end(), [&](const PlannedFault& fault) {
      return fault.window.from < during.until && benign_fault(fault.behaviour) == BenignFault::slowness;
    });
  }

  WorkAccount::Source judged_requests() const {
    return [this](Time at, const WorkAccount::Visit& visit) {
      requests_->each(at, [&](const WorkUnit& unit) {
        if (!bundling_[index(unit.owner)]) visit(unit);
      });
    };
  }

  Time deadline(const WorkUnit& unit, OlderWork& older) const {
    const Time due = tally_.deadline(unit, within_);
    return after_older_work_ ? older.deadline(unit, due, within_, requests_->timeline()) : due;
  }

  /// Returns the kinds of work that it has judged, in words.
  std::string judge_all(Time end) {
    std::vector<std::string> kinds;
    judge_kind(kRequestsWork, end, judged_requests());
    if (judged_ > 0) kinds.emplace_back(kRequestsWork);
    for (const WorkAccount* account : marked_ ? (*marked_)->accounts() : std::vector<const WorkAccount*>()) {
      if (account->kind().role != WorkRole::workload) continue;
      const std::string_view kind = account->kind().name;
      const bool is_bundled = bundled_kinds_.contains(kind);
      const std::uint64_t before = judged_;
      judge_kind(kind, end, [&](Time at, const WorkAccount::Visit& visit) {
        account->each_promised(at, [&](const WorkUnit& unit) {
          if (is_bundled || marking_[index(unit.owner)]) visit(unit);
        });
      });
      if (judged_ > before) kinds.emplace_back(kind);
    }
    const std::uint64_t others = judged_;
    changes_->account().each(
        end, [&](const WorkUnit& unit) { judge(kMemberChangesWork, unit, tally_.deadline(unit, within_), end); });
    if (judged_ > others) kinds.emplace_back("member changes");
    return join_text(kinds, " and ");
  }

  bool is_stranded(const WorkUnit& request) const {
    const auto owns = [&](AgentRange clients) { return clients.contains(request.owner); };
    return request.state == WorkState::open && std::ranges::any_of(stranded_, owns);
  }

  void judge_kind(std::string_view kind, Time end, const WorkAccount::Source& units) {
    OlderWork older(units, end);
    MempoolStops stops(tally_, requests_->timeline(), end);
    units(end, [&](const WorkUnit& unit) {
      const Time usual_due = deadline(unit, older), due = mempool_outages_.deadline(unit, usual_due, within_);
      if (due == kNever && usual_due != kNever) {
        without_mempool_ += unit.count;
        stops.add(unit);
      }
      const bool is_early = kind == kRequestsWork && due > end && due != kNever && is_stranded(unit);
      has_judged_early_ = has_judged_early_ || is_early;
      judge(kind, unit, due, is_early ? due : end);
    });
    has_queued_ = has_queued_ || older.has_excused();

    tally_.look_for_stop(units, end);
    mempool_stopped_at_ = std::min(mempool_stopped_at_, stops.first_stop(units));
  }

  /// A unit that its owner has refused has its answer too.
  void judge(std::string_view kind, const WorkUnit& unit, Time due, Time end) {
    const Timeliness timeliness = tally_.add(unit, due, end, within_);
    if (due == kNever) return;
    if (timeliness == Timeliness::not_due) {
      unjudged_ += unit.count;
      if (const Duration wait = end - unit.offered; wait < within_ && wait > longest_unjudged_) {
        longest_unjudged_ = wait;
        longest_waiter_ = unit.owner;
        has_waited_most_of_run_ = 2 * wait > end - kStartOfRun;
      }
      return;
    }
    const bool open = timeliness == Timeliness::overdue;
    judged_ += unit.count;
    if (!open && unit.owner != kNobody) served_[index(unit.owner)] = true;
    if (!open) longest_latency_ = std::max(longest_latency_, unit.ended - unit.offered);
    if (unit.state == WorkState::failed || unit.answered) refused_ += unit.count;
    worst_ = std::max(worst_, (open ? end : unit.ended) - (due - within_));
    if (!open && timeliness != Timeliness::late) return;

    const std::pair order(due, unit.offered);
    if (violation_ && order >= earliest_order_) return;
    earliest_order_ = order;
    earliest_missed_ = kind == kMemberChangesWork ? late_change(unit, due, end) : late_unit(kind, unit, due);
    if (!violation_) violation_ = earliest_missed_;
  }

  NamedValues values_of(std::string_view kind, const WorkUnit& unit, Time due) const {
    NamedValues values{{"work", kind}, {"within_ns", within_}, {"deadline_ns", due}};
    if (unit.state != WorkState::open) values.emplace_back("latency_ns", unit.ended - unit.offered);
    return values;
  }

  Violation late_change(const WorkUnit& change, Time due, Time end) {
    const Group& group = changes_->group_of(change);
    const bool open = change.state == WorkState::open;
    std::string text = fmt::format("change {} of `{}`, planned for {:.6f} s, had not completed by {:.6f} s",
                                   change.number, group.name, seconds(change.offered), seconds(due));
    Subject subject{{}, {{"change", change.number}}, {}};
    if (const auto* decision = changes_->decision_of(group, static_cast<PlanStage>(2 * change.number)))
      subject.events.push_back(decision->at);
    else if (const auto& last = changes_->last_decision(group))
      subject.events.push_back(last->at);
    if (open) {
      const MemberChanges::Wait wait = changes_->wait_of(change, end);
      text += "; it awaits " + wait.text;
      subject.agents = wait.replicas;
      if (!wait.events.empty()) subject.events = wait.events;
    }

    Violation late;
    late.note(std::move(text), std::move(subject), open ? kUnfinishedWork : kLateWork,
              values_of(kMemberChangesWork, change, due));
    return late;
  }

  Violation late_unit(std::string_view kind, const WorkUnit& unit, Time due) {
    const bool open = unit.state == WorkState::open, has_event = unit.event.agent != kNobody;
    const std::string fate = unit.taken_up || has_event
                                 ? fmt::format("{}, {} by {:.6f} s", history(unit),
                                               open ? "never completed, due" : "had not completed", seconds(due))
                                 : fmt::format("offered at {:.6f} s, was never taken up", seconds(unit.offered));
    Subject subject{{unit.owner}, {{"request", unit.number}}, {}};
    if (has_event) subject.events.push_back(unit.event);
    const std::string_view unfinished = has_event ? kUnfinishedWork : kUnstartedWork;
    const bool is_ambiguous = kind != kRequestsWork && (*marked_)->accounts().size() > 1;

    Violation late;
    late.note(fmt::format("request {} of {}{}, {}", unit.number, roster_.name(unit.owner),
                          is_ambiguous ? fmt::format(" in `{}`", kind) : "", fate),
              std::move(subject), open ? unfinished : kLateWork, values_of(kind, unit, due));
    return late;
  }

  static std::string history(const WorkUnit& unit) {
    if (unit.started == kNever) return fmt::format("offered at {:.6f} s and never issued", seconds(unit.offered));
    const std::string issued = fmt::format("issued at {:.6f} s", seconds(unit.started));
    if (unit.started - unit.offered < std::chrono::milliseconds(1)) return issued;
    return fmt::format("offered at {:.6f} s, {}", seconds(unit.offered), issued);
  }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const Time heal_at_;
  const Duration delta_;  ///< zero where the bound is not in Δ
  const Duration within_;
  const bool after_older_work_;
  WorkView<RequestWork> requests_;
  DeadlineTally tally_;
  WorkView<MemberChanges> changes_;
  std::vector<bool> bundling_;  ///< by agent: its requests are bundles of its own workload
  std::vector<bool> marking_;   ///< by agent: all units that it marks are judged
  std::vector<bool> served_;    ///< by agent: one of its units has ended
  std::set<std::string_view> bundled_kinds_;
  std::optional<WorkView<UserWork>> marked_;  ///< if some agent bundles or marks
  /// It is empty if a lost quorum decides nothing in this run.
  std::optional<RunFacts> facts_for_early_end_;
  std::vector<AgentRange> stranded_;   ///< The result of stranded_clients() at the end of the run.
  bool has_judged_early_ = false;      ///< A stranded request has failed before its deadline.
  MempoolOutages mempool_outages_;     ///< It is empty until the run has ended.
  std::uint64_t without_mempool_ = 0;  ///< The transactions that such an outage has excused.
  Time mempool_stopped_at_ = kNever;   ///< The start of the wait of those transactions, if it is a stop of service.
  bool has_queued_ = false;
  Duration slowest_{};  ///< the longest delay of a message since heal_at, where Δ is given
  AgentId slowest_to_ = kNobody;
  Duration worst_{};  ///< the longest that a request took of its bound
  std::uint64_t judged_ = 0;
  std::uint64_t refused_ = 0;
  std::uint64_t unjudged_ = 0;
  /// The longest wait of an open unit that is shorter than the bound.
  Duration longest_unjudged_{};
  AgentId longest_waiter_ = kNobody;
  bool has_waited_most_of_run_ = false;
  Duration longest_latency_{};
  /// The first late unit in the order of the accounts, which list completed units as they ended. It is the subject.
  Violation violation_;
  Violation earliest_missed_;             ///< The late unit with the earliest deadline, which the message names.
  std::pair<Time, Time> earliest_order_;  ///< Its deadline and the time of its offer.
  Subscription demand_;
};

const bool registered = CheckerCatalog::add<Progress>(
    {.name = "progress",
     .family = "consensus",
     .summary = "requests of honest clients complete within a bound",
     .about = "A case is a request of an honest client, a unit of work that a protocol "
              "marks, or a planned change of members. The bound of a transaction starts again after more than f "
              "clients of its `mempool` were down or Byzantine at once. If they stay so, it misses no deadline, but "
              "the run fails because the service has stopped.",
     .traits = {.checker = {.property = PropertyKind::liveness, .judges_marked_work = true},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

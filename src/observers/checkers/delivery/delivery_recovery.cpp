// Recovery of delivery: once the faults are long over, new messages arrive. Unlike `conservation`, this demands nothing
// of the messages that met a fault, so it also holds for a layer without retransmission.

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/delivery_checker.hpp"
#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/options/liveness_options.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/delivery/message_work.hpp"
#include "observers/ledgers/older_work.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {
namespace {

class DeliveryRecovery final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    std::optional<Duration> recovery;
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>().add(
          kRecoveryOption, &Options::recovery,
          "a message must arrive if it is sent this long after `heal_at`, after earlier temporary faults and after any "
          "downtime of its sender or receiver; by default the time until `heal_at`, and after a temporary "
          "fault at least the total length of such faults until then");
      return table;
    }
  };
  DeliveryRecovery(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts),
        recovery_(options.recovery.value_or(facts.heal_at - kStartOfRun)),
        heal_at_(facts.heal_at),
        recovered_at_(heal_at_ + recovery_),
        excuses_downtime_(!options.faulty),
        has_stated_recovery_(options.recovery.has_value()),
        estimate_(facts.estimate),
        work_(facts),
        timeline_(work_->timeline()),
        tally_(facts, timeline_) {
    const std::span<const TimeWindow> periods = temporary_faults_of(facts);
    fault_periods_.assign(periods.begin(), periods.end());
    Duration length{};
    for (const TimeWindow& period : periods) {
      length += period.until - period.from;
      if (excuses_downtime_ && period.until > heal_at_)
        excuses_.push_back(
            {period.from, period.until + (has_stated_recovery_ ? recovery_ : std::max(recovery_, length))});
    }
  }

  EventKinds interests() const override { return work_->interests(); }
  bool reads_record(const RecordType& kind) const override { return work_.reads_record(kind); }
  void observe(const Event& event) override { work_.observe(event); }

  Verdict conclude(const RunEnd& end) override {
    each_copy([&](const WorkUnit& copy) {
      if (copy.served()) count_arrival(copy, end.at);
    });
    OlderWork older([this](Time, const WorkAccount::Visit& visit) { each_copy(visit); }, end.at);
    each_copy([&](const WorkUnit& copy) {
      if (!copy.served()) judge_missing(copy, older, end);
    });

    const CaseCounts& cases = tally_.cases();
    const bool has_cases = cases.held + met_faults_ > 0;
    if (unrecovered_ && has_cases && cases.violated == 0) return without_evidence(*unrecovered_);

    const std::uint64_t judged = cases.held + cases.violated;
    std::string holds =
        judged == 0 ? fmt::format("no message that was sent from {:.6f} s on could be checked", seconds(recovered_at_))
                    : fmt::format("{} arrived, of those sent from {:.6f} s on", counted(cases.held, "message"),
                                  seconds(recovered_at_));
    if (met_faults_ > 0) holds += fmt::format("; temporary faults excuse {}", counted(met_faults_, "other message"));
    return with_cases(verdict(holds, judged), cases);
  }

 private:
  /// A sender and a receiver, of which kNobody stands for any.
  using Route = std::pair<AgentId, AgentId>;

  /// A missing message is lost only if the run has continued for `recovery`, and for at least this long.
  static constexpr Duration kTransitLeast = std::chrono::seconds(1);

  /// Visits the copies that were owed at their submission. Each counts from then, and is open until it arrives.
  void each_copy(const WorkAccount::Visit& visit) const {
    work_->book().each([&](const MessageName& message, AgentId to, MessageWork::Copy copy) {
      if (copy.is_best_effort) return;
      if (!is_owed(message.author, to, {copy.submitted, copy.submitted})) return;

      copy.given_up = false;
      WorkUnit unit = work_->unit_of(message, to, copy);
      unit.offered = copy.submitted;
      visit(unit);
    });
  }

  /// A copy that has arrived shows recovery, however long it took.
  void count_arrival(const WorkUnit& copy, Time end) {
    if (copy.offered >= recovered_at_) tally_.add(copy, copy.ended, end);

    for (const Route& route : {Route{copy.owner, copy.peer}, Route{copy.owner, kNobody}, Route{kNobody, copy.peer}}) {
      Time& newest = newest_arrived_[route];
      newest = std::max(newest, copy.offered);
    }
  }

  /// The time in which a message must arrive once no older one is ahead of it.
  Duration transit_to(AgentId receiver) const {
    const std::uint64_t largest = estimate_.of({AgentId{0}, roster().size()}).payload_bytes;
    return std::max(recovery_, kTransitLeast) + estimate_.of(roster().group_of(receiver).agents).handling_of(largest);
  }

  bool has_met_fault(TimeWindow on_its_way) const {
    const auto next = std::ranges::upper_bound(excuses_, on_its_way.from, {}, &TimeWindow::until);
    return next != excuses_.end() && next->from < on_its_way.until;
  }

  /// The end of the last temporary fault or downtime that the copy met on its way; kStartOfRun if it met none. A link
  /// fault without `until` ends at `heal_at`.
  Time end_of_met_faults(AgentId from, AgentId to, TimeWindow on_its_way) const {
    Time last = kStartOfRun;
    for (const TimeWindow& period : fault_periods_)
      if (period.overlaps(on_its_way)) last = std::max(last, period.until);
    for (const AgentId id : {from, to})
      for (const Downtime& downtime : timeline_.downtimes(id, on_its_way))
        if (downtime.window.overlaps(on_its_way)) last = std::max(last, downtime.window.until);
    return last == kStartOfRun && on_its_way.from < heal_at_ ? heal_at_ : last;
  }

  /// True if the sender or the receiver is down without a break from before `since` to the end of the run.
  bool stays_down(AgentId from, AgentId to, Time since, Time end) const {
    const auto lasts = [&](const Downtime& each) { return each.window.from < since && each.window.until >= end; };
    return std::ranges::any_of(timeline_.downtimes(from, {end, kNever}), lasts) ||
           std::ranges::any_of(timeline_.downtimes(to, {end, kNever}), lasts);
  }

  /// Takes a missing copy that a fault excuses. Its pair has recovered if a newer message has arrived. In a large
  /// group, a pair may send nothing after the fault, and then each of its agents can show its recovery with another
  /// one.
  bool lacks_recovery(AgentId from, AgentId to, TimeWindow on_its_way, Time end) {
    if (newest_arrived_[{from, to}] > on_its_way.from) return false;
    const Time healed = end_of_met_faults(from, to, on_its_way);
    if (healed == kStartOfRun) return true;
    if (stays_down(from, to, healed + transit_to(to), end)) return false;
    return newest_arrived_[{from, kNobody}] < healed || newest_arrived_[{kNobody, to}] < healed;
  }

  /// The messages that arrived before a fault do not show that delivery recovers from it.
  Verdict without_evidence(const WorkUnit& missing) {
    CaseCounts cases = tally_.cases();
    cases.excused += std::exchange(cases.held, 0);

    const bool has_heard_others = newest_arrived_[{kNobody, missing.peer}] > missing.offered;
    const std::string detail = fmt::format(
        "{} got no message that was sent after {:.6f} s{}, but temporary faults excuse {}, so the workload must "
        "continue for longer after these faults",
        roster().name(missing.peer), seconds(missing.offered),
        has_heard_others ? " by " + roster().name(missing.owner) : "",
        counted(met_faults_ + missing_before_recovery_, "message"));
    return with_cases(verdict(detail, 0), cases);
  }

  void judge_missing(const WorkUnit& copy, OlderWork& older, const RunEnd& end) {
    const AgentId from = copy.owner, to = copy.peer;
    const Time due = std::max(copy.offered, older.served_until(copy.offered, kNever)) + transit_to(to);
    if (!is_owed(from, to, {copy.offered, std::min(due, end.at)})) return;

    const TimeWindow on_its_way{copy.offered, due}, needed{copy.offered - recovery_, due};
    const bool has_met_downtime =
        excuses_downtime_ && (timeline_.was_down(from, needed) || timeline_.was_down(to, needed));
    const bool is_case = copy.offered >= recovered_at_;
    const bool is_in_transit = due > end.at && end_of_met_faults(from, to, on_its_way) == kStartOfRun;
    if (is_in_transit && !is_case) return;

    if (!is_in_transit && (!is_case || has_met_downtime || has_met_fault(on_its_way))) {
      if (is_case) tally_.add_excused();
      if (has_met_downtime && stays_down(from, to, due, end.at)) return;

      met_faults_ += is_case;
      missing_before_recovery_ += !is_case;
      if (!unrecovered_ && lacks_recovery(from, to, on_its_way, end.at)) unrecovered_ = copy;
      return;
    }

    // An interrupted run reaches no deadline.
    if (tally_.add(copy, due, end.interrupted ? kStartOfRun : end.at) != Timeliness::overdue) return;
    fail(fmt::format("{} to {} was submitted at {:.6f} s and never arrived, and no temporary fault excuses that",
                     text({from, copy.part, copy.number}), roster().name(to), seconds(copy.offered)),
         {{from, to}, {{"message", copy.number}}, {copy.event}});
  }

  const Duration recovery_;
  const Time heal_at_;
  const Time recovered_at_;
  const bool excuses_downtime_;
  const bool has_stated_recovery_;
  const NetworkEstimate& estimate_;
  WorkView<MessageWork> work_;
  const FaultTimeline& timeline_;
  DeadlineTally tally_;
  std::vector<TimeWindow> fault_periods_;  ///< The periods of all temporary faults.
  /// The periods of the temporary faults that end after `heal_at`, each with its recovery. Their ends ascend.
  std::vector<TimeWindow> excuses_;
  std::uint64_t met_faults_ = 0;               ///< The number of missing copies that these or a past downtime excuse.
  std::uint64_t missing_before_recovery_ = 0;  ///< The number of missing copies that were sent too early to be cases.
  std::optional<WorkUnit> unrecovered_;        ///< An excused copy whose pair has not shown that it recovers.
  std::map<Route, Time> newest_arrived_;       ///< The latest submission that has arrived.
};

const bool registered = CheckerCatalog::add<DeliveryRecovery>(
    {.name = "delivery_recovery",
     .family = "delivery",
     .summary = "a message that is sent well after the faults arrives, also without retransmission",
     .about =
         "A case is such a message for one receiver. A search adds a request for it to each workload of "
         "`traffic`. A missing message is undecided if the run ends within `recovery` or 1 s after it was sent, or "
         "after an older one arrived. A later fault or downtime excuses only a message that was not yet overdue when "
         "it began. The check is untested if an earlier or excused message is missing, and its receiver gets nothing "
         "newer from its sender. That does not apply if one of the two stays down, or if this sender writes nothing "
         "to this receiver after the fault and both have recovered with other agents. Without a reliable layer, "
         "`fifo` and `per_key` can fail the check with a small `buffer`, because they drop new messages that are more "
         "than `buffer` behind a gap. After a long delay, an adaptive timer can keep such a buffer full for longer "
         "than the default `recovery`.",
     .traits = {.checker = {.property = PropertyKind::liveness}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

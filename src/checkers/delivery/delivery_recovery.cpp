// Recovery of delivery: once the faults are long over, new messages arrive. Unlike `conservation`, this demands nothing
// of the messages that met a fault, so it also holds for a layer without retransmission.

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/delivery/receipt_history.hpp"
#include "checkers/delivery_checker.hpp"
#include "core/estimate.hpp"
#include "core/new_checkers.hpp"
#include "core/options/liveness_options.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observe/temporary_faults_reader.hpp"

namespace conclave {
namespace {

class DeliveryRecovery final : public DeliveryChecker, public TemporaryFaultsReader {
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
        timeline_(facts) {}

  void set_temporary_faults(std::span<const TimeWindow> periods) override {
    fault_periods_.assign(periods.begin(), periods.end());
    Duration length{};
    for (const TimeWindow& period : periods) {
      length += period.until - period.from;
      if (excuses_downtime_ && period.until > heal_at_)
        excuses_.push_back(
            {period.from, period.until + (has_stated_recovery_ ? recovery_ : std::max(recovery_, length))});
    }
  }

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<MessageSubmitted, MessageReceived>(kind) || FaultTimeline::reads_record(kind);
  }

  void observe(const Event& event) override {
    if (timeline_.observe(event) || !judges(event.agent)) return;
    if (const auto* received = event.record->as<MessageReceived>()) {
      const auto copy = missing_.extract({received->message, event.agent});
      if (!copy) return;
      cases_.held += copy.mapped().time >= recovered_at_;
      receipts_[event.agent].add(copy.mapped().time, event.time);
      for (const AgentId to : {event.agent, kNobody}) {
        Time& newest = newest_arrived_[{received->message.author, to}];
        newest = std::max(newest, copy.mapped().time);
      }
    } else if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      submitted->to.each(event.agent, [&](AgentId to) {
        if (!is_owed(event.agent, to, {event.time, event.time})) return;
        if (missing_.try_emplace({{event.agent, submitted->life, submitted->number}, to}, event).second)
          receipts_[to].await(event.time);
      });
    }
  }

  Verdict conclude(const RunEnd& end) override {
    for (const auto& [copy, submission] : missing_)
      if (is_owed(copy.first.author, copy.second, {submission.time, end.at}))
        judge_missing(copy.first, copy.second, submission, end);
    const bool has_cases = cases_.held + met_faults_ > 0;
    if (unrecovered_ && has_cases && cases_.violated == 0) return without_evidence();
    const std::uint64_t judged = cases_.held + cases_.violated;
    std::string holds =
        judged == 0 ? fmt::format("no message that was sent from {:.6f} s on could be checked", seconds(recovered_at_))
                    : fmt::format("{} arrived, of those sent from {:.6f} s on", counted(cases_.held, "message"),
                                  seconds(recovered_at_));
    if (met_faults_ > 0) holds += fmt::format("; temporary faults excuse {}", counted(met_faults_, "other message"));
    return with_cases(verdict(holds, judged), cases_);
  }

 private:
  /// A missing message is lost only if the run has continued for `recovery`, and for at least this long.
  static constexpr Duration kTransitLeast = std::chrono::seconds(1);

  /// The time in which a message must arrive once no older one is ahead of it.
  Duration transit_to(AgentId receiver) const {
    return std::max(recovery_, kTransitLeast) + estimate_.of(roster().group_of(receiver).agents).handling;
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
      for (const Downtime& downtime : timeline_.downtimes(id))
        if (downtime.window.overlaps(on_its_way)) last = std::max(last, downtime.window.until);
    return last == kStartOfRun && on_its_way.from < heal_at_ ? heal_at_ : last;
  }

  /// True if the sender or the receiver is down without a break from before `since` to the end of the run.
  bool stays_down(AgentId from, AgentId to, Time since, Time end) const {
    const auto lasts = [&](const Downtime& each) { return each.window.from < since && each.window.until >= end; };
    return std::ranges::any_of(timeline_.downtimes(from), lasts) || std::ranges::any_of(timeline_.downtimes(to), lasts);
  }

  /// Takes a missing copy that a fault excuses. Its pair has recovered if a newer message has arrived. In a large
  /// group, a pair may send nothing after the fault, and then each of its agents can show its recovery with another
  /// one.
  bool lacks_recovery(AgentId from, AgentId to, TimeWindow on_its_way, Time end) {
    if (newest_arrived_[{from, to}] > on_its_way.from) return false;
    const Time healed = end_of_met_faults(from, to, on_its_way);
    if (healed == kStartOfRun) return true;
    if (stays_down(from, to, healed + transit_to(to), end)) return false;
    return newest_arrived_[{from, kNobody}] < healed || !receipts_[to].has_newer(healed - Duration(1));
  }

  /// The messages that arrived before a fault do not show that delivery recovers from it.
  Verdict without_evidence() {
    cases_.excused += std::exchange(cases_.held, 0);
    const std::string detail = fmt::format(
        "{} got no message that was sent after {:.6f} s{}, but temporary faults excuse {}, so the workload must "
        "continue for longer after these faults",
        roster().name(unrecovered_->first), seconds(unrecovered_->second.time),
        receipts_[unrecovered_->first].has_newer(unrecovered_->second.time)
            ? " by " + roster().name(unrecovered_->second.agent)
            : "",
        counted(met_faults_ + missing_before_recovery_, "message"));
    return with_cases(verdict(detail, 0), cases_);
  }

  void judge_missing(const MessageName& message, AgentId to, const EventPlace& submission, const RunEnd& end) {
    const Time due = std::max(submission.time, receipts_[to].last_of_older(submission.time)) + transit_to(to);
    const TimeWindow on_its_way{submission.time, due}, needed{submission.time - recovery_, due};
    const bool has_met_downtime =
        excuses_downtime_ && (timeline_.was_down(message.author, needed) || timeline_.was_down(to, needed));
    const bool is_case = submission.time >= recovered_at_;
    if (has_met_downtime && stays_down(message.author, to, due, end.at)) {
      cases_.excused += is_case;
    } else if (!is_case || has_met_downtime || has_met_fault(on_its_way)) {
      cases_.excused += is_case;
      (is_case ? met_faults_ : missing_before_recovery_)++;
      if (!unrecovered_ && lacks_recovery(message.author, to, on_its_way, end.at)) unrecovered_ = {to, submission};
    } else if (end.interrupted || end.at < due) {
      cases_.undecided++;
      cases_.decided_at = std::max(cases_.decided_at, due);
    } else {
      cases_.violated++;
      fail(fmt::format("{} to {} was submitted at {:.6f} s and never arrived, and no temporary fault excuses that",
                       text(message), roster().name(to), seconds(submission.time)),
           {{message.author, to}, {{"message", message.number}}, {submission}});
    }
  }

  const Duration recovery_;
  const Time heal_at_;
  const Time recovered_at_;
  const bool excuses_downtime_;
  const bool has_stated_recovery_;
  const NetworkEstimate& estimate_;
  FaultTimeline timeline_;
  std::vector<TimeWindow> fault_periods_;  ///< The periods of all temporary faults.
  /// The periods of the temporary faults that end after `heal_at`, each with its recovery. Their ends ascend.
  std::vector<TimeWindow> excuses_;
  std::uint64_t met_faults_ = 0;               ///< The number of missing copies that these or a past downtime excuse.
  std::uint64_t missing_before_recovery_ = 0;  ///< The number of missing copies that were sent too early to be cases.
  /// The receiver and the submission of an excused copy, if its pair has not shown that it recovers.
  std::optional<std::pair<AgentId, EventPlace>> unrecovered_;
  std::map<AgentId, ReceiptHistory> receipts_;
  /// The latest submission that has arrived, by sender and receiver. The receiver kNobody stands for any.
  std::map<std::pair<AgentId, AgentId>, Time> newest_arrived_;
  /// The submission of each copy that has not arrived, by message and receiver.
  std::map<std::pair<MessageName, AgentId>, EventPlace> missing_;
  CaseCounts cases_;
};

const bool registered = NewCheckerCatalog::add<DeliveryRecovery>(
    {.name = "delivery_recovery",
     .family = "delivery",
     .summary = "a message that is sent well after the faults arrives, also without retransmission",
     .about =
         "A case is such a message for one receiver. A search adds a request for it to each workload of "
         "`traffic`. A missing message is undecided if the run ends within `recovery` or 1 s after it was sent, or "
         "after its receiver got an older one.",
     .traits = {.checker = {.property = PropertyKind::liveness}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

// Recovery of delivery: once the faults are long over, new messages arrive. Unlike `conservation`, this demands nothing
// of the messages that met a fault, so it also holds for a layer without retransmission.

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "checkers/delivery_checker.hpp"
#include "core/new_checkers.hpp"
#include "core/options/liveness_options.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {
namespace {

class DeliveryRecovery final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    std::optional<Duration> recovery;
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>().add(
          kRecoveryOption, &Options::recovery,
          "a message must arrive if it is sent this long after `heal_at` and after any downtime of its sender or "
          "receiver; by default the time until `heal_at`");
      return table;
    }
  };
  DeliveryRecovery(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts),
        recovery_(options.recovery.value_or(facts.heal_at - kStartOfRun)),
        recovered_at_(facts.heal_at + recovery_),
        excuses_downtime_(!options.faulty),
        timeline_(facts) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<MessageSubmitted, MessageReceived>(kind) || FaultTimeline::reads_record(kind);
  }

  void observe(const Event& event) override {
    if (timeline_.observe(event) || event.time < recovered_at_ || !judges(event.agent)) return;
    if (const auto* received = event.record->as<MessageReceived>()) {
      cases_.held += missing_.erase({received->message, event.agent});
    } else if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      submitted->to.each(event.agent, [&](AgentId to) {
        if (judges(to)) missing_.try_emplace({{event.agent, submitted->life, submitted->number}, to}, event);
      });
    }
  }

  Verdict conclude(const RunEnd& end) override {
    for (const auto& [copy, submission] : missing_) judge_missing(copy.first, copy.second, submission, end);
    const std::uint64_t judged = cases_.held + cases_.violated;
    const std::string holds =
        judged == 0 ? fmt::format("no message that was sent from {:.6f} s on could be checked", seconds(recovered_at_))
                    : fmt::format("{} arrived, of those sent from {:.6f} s on", counted(cases_.held, "message"),
                                  seconds(recovered_at_));
    return with_cases(verdict(holds, judged), cases_);
  }

 private:
  /// A missing message is lost only if the run has continued for `recovery`, and for at least this long.
  static constexpr Duration kTransitLeast = std::chrono::seconds(1);

  void judge_missing(const MessageName& message, AgentId to, const EventPlace& submission, const RunEnd& end) {
    const TimeWindow needed{submission.time - recovery_, kNever};
    const Time due = submission.time + std::max(recovery_, kTransitLeast);
    if (excuses_downtime_ && (timeline_.was_down(message.author, needed) || timeline_.was_down(to, needed))) {
      cases_.excused++;
    } else if (end.interrupted || end.at < due) {
      cases_.undecided++;
      cases_.decided_at = std::max(cases_.decided_at, due);
    } else {
      cases_.violated++;
      fail(fmt::format("{} to {} never arrived, although it was submitted at {:.6f} s, after the faults", text(message),
                       roster().name(to), seconds(submission.time)),
           {{message.author, to}, {{"message", message.number}}, {submission}});
    }
  }

  const Duration recovery_;
  const Time recovered_at_;
  const bool excuses_downtime_;
  FaultTimeline timeline_;
  /// The submission of each copy that was sent from `recovered_at_` on and has not arrived, by message and receiver.
  std::map<std::pair<MessageName, AgentId>, EventPlace> missing_;
  CaseCounts cases_;
};

const bool registered = NewCheckerCatalog::add<DeliveryRecovery>(
    {.name = "delivery_recovery",
     .family = "delivery",
     .summary = "a message that is sent well after the faults arrives, also without retransmission",
     .about = "A case is such a message for one receiver. A search adds a request for it to each workload of "
              "`traffic`. A missing message is undecided if the run ends within `recovery` or 1 s after it was sent.",
     .traits = {.checker = {.property = PropertyKind::liveness}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

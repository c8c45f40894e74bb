// Finality: a job that its owner has accepted stays finished. No root of the accepted term or a later one begins it
// again, or orders one of its tasks after it has begun it. So no task is executed or paid for anew.
//
// An earlier order cannot always be stopped: a speculative copy whose recall is on its way, or the work of a member or
// an outdated root that is cut off. Such executions are counted, and `copies_most` limits them. In the pipeline, a
// member pays for a task in the step in which it finishes it, so this count covers payments.

#include <fmt/format.h>

#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/faults/delay_effects.hpp"
#include "core/field_editor.hpp"
#include "core/messages/bundled_messages.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/job_name.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {
namespace {

/// Reads the task that an order names. Checkers know a protocol's messages only by their names.
struct OrderedTask final : FieldEditor {
  std::uint64_t job = 0;
  std::uint64_t task = 0;
  void number(std::string_view name, std::uint64_t& value) override {
    if (name == "job") job = value;
    if (name == "task") task = value;
  }
};

class JobFinality final : public Checker {
 public:
  struct Options {
    std::optional<std::uint32_t> copies_most;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().add("copies_most", &Options::copies_most,
                                "maximum number of executions that were ordered before their job was accepted, and "
                                "start or finish after it; unlimited by default");
      return table;
    }
  };

  JobFinality(const Options& options, const RunFacts& facts)
      : roster_(facts.roster), copies_most_(options.copies_most) {}

  EventKinds interests() const override { return {EventKind::emitted, EventKind::sent}; }
  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<JobAccepted, JobStarted, MemberJoined, TaskStarted, TaskFinished, FaultInjected>(kind);
  }

  void observe(const Event& event) override {
    if (!roster_.truthful(event.agent) || violation_) return;
    if (event.kind == EventKind::sent) return on_sent(event);
    if (const auto* fault = event.record->as<FaultInjected>();
        fault && (fault->message == kOrder || fault->message == kBundle) &&
        (fault->what == kMessageDelayed || fault->what == kMessageHeldBack))
      delaying_.insert(event.agent);

    dispatch_to(
        *event.record,
        [&](const JobAccepted& job) {
          accepted_.try_emplace(job.job, Acceptance{job.epoch.term, event});
        },
        [&](const JobStarted& job) { on_started(event, job); },
        [&](const MemberJoined& joined) {
          if (joined.manager != kNobody) begun_.erase(event.agent);  // it passes on the orders of others now
        },
        [&](const TaskStarted& task) { on_execution(event, task.job, task.task, "starts"); },
        [&](const TaskFinished& task) { on_execution(event, task.job, task.task, "finishes"); });
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(accepted_.size());
    if (accepted_.empty()) return {false, "no job has been accepted", 0};
    return {true,
            fmt::format("{} stayed finished; {} ran afterwards", counted(accepted_.size(), "accepted job"),
                        counted(copies_.size(), "copy of their tasks", "copies of their tasks")),
            accepted_.size()};
  }

 private:
  static constexpr std::string_view kOrder = "hierarchy_delegate";
  static constexpr std::string_view kBundle = "hierarchy_bundle";

  struct Acceptance {
    std::uint64_t term = 0;
    EventPlace place;
  };

  void on_started(const Event& event, const JobStarted& started) {
    begun_[event.agent][started.job] = started.epoch.term;
    const auto job = accepted_.find(started.job);
    if (job != accepted_.end() && started.epoch.term >= job->second.term) fail(event, "begins", started.job);
  }

  /// An envelope may be a retransmission by a delivery layer, so only bare orders and bundles count.
  void on_sent(const Event& event) {
    if (!begun_.contains(event.agent) || accepted_.empty() || !event.record || event.record->enclosed() ||
        delaying_.contains(event.agent))
      return;

    for_each_content(*event.record, [&](const Record& message) {
      if (message.type->name == kOrder && !violation_) on_order(event, message);
    });
  }

  void on_order(const Event& event, const Record& message) {
    OrderedTask order;
    message.type->edit(message, order);
    const std::map<std::uint64_t, std::uint64_t>& terms = begun_.at(event.agent);
    const auto job = accepted_.find(order.job);
    const auto term = terms.find(order.job);
    if (job != accepted_.end() && term != terms.end() && term->second >= job->second.term)
      fail(event, fmt::format("orders task {} of", order.task), order.job);
  }

  void on_execution(const Event& event, std::uint64_t job, std::uint32_t task, std::string_view verb) {
    if (!accepted_.contains(job)) return;
    copies_.emplace(job, task, event.agent);
    if (copies_most_ && copies_.size() > *copies_most_) fail(event, fmt::format("{} task {} of", verb, task), job);
  }

  void fail(const Event& event, std::string_view action, std::uint64_t job) {
    const EventPlace& accepted = accepted_.at(job).place;
    violation_.note(
        roster_, event,
        fmt::format("{} {}, accepted at {:.6f} s, again", action, job_name(roster_, job), seconds(accepted.time)),
        {{accepted.agent}, {{"job", job}}, {accepted}});
  }

  const Roster& roster_;
  const std::optional<std::uint32_t> copies_most_;
  std::map<std::uint64_t, Acceptance> accepted_;
  /// The term in which each root has begun each job.
  std::map<AgentId, std::map<std::uint64_t, std::uint64_t>> begun_;
  std::set<std::tuple<std::uint64_t, std::uint32_t, AgentId>> copies_;  ///< job, task and worker
  /// These agents have held an order back, so the departure of an order does not show when they gave it.
  std::set<AgentId> delaying_;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<JobFinality>(
    {.name = "job_finality",
     .family = "hierarchy",
     .summary = "an accepted job is not begun, executed or paid for again",
     .about = "A case is a job whose result its owner has accepted. An order that travels as a transfer or inside a "
              "delivery layer is not seen. The work of a root of an older term is tolerated.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

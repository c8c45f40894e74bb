// Supervision: what managers do when they lose a report keeps the rules of supervisors. Work is stopped in the reverse
// order of its start; stopped work begins again or is given up; and no manager begins again more often within `period`
// than `restarts` allow, where giving up counts as the end of it.

#include <fmt/format.h>

#include <deque>
#include <map>
#include <optional>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/restarts.hpp"

namespace conclave {
namespace {

class SupervisionJudge final : public Checker {
 public:
  struct Options {
    std::optional<std::uint32_t> restarts;
    std::optional<Duration> period;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("restarts", &Options::restarts,
                   "incidents within `period` after which work may still be restarted; by "
                   "default as many as a manager tolerates")
              .add("period", &Options::period, "time window for `restarts`; by default that of the members");
      return table;
    }
  };

  SupervisionJudge(const Options& options, const RunFacts& facts)
      : roster_(facts.roster), estimate_(facts.estimate), restarts_(options.restarts), period_(options.period) {}

  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) ||
           is_kind_among<ProfileDeclared, MemberJoined, WorkStopped, Escalated>(kind);
  }

  void observe(const Event& event) override {
    if (!roster_.truthful(event.agent) || violation_) return;
    members_ = members_ || event.record->as<ProfileDeclared>();
    if (loses_state_in(event, roster_, StateOwner::protocol)) {  // it counts its incidents from the start again
      close(event.agent, managers_[event.agent]);
      managers_.erase(event.agent);
    }
    if (const auto* joined = event.record->as<MemberJoined>())
      managers_[event.agent].reports = joined->manager == kNobody ? kAboveAll : joined->reports;
    if (const auto* stopped = event.record->as<WorkStopped>()) on_stopped(event, *stopped);
    if (const auto* escalated = event.record->as<Escalated>()) on_escalated(event, *escalated);
  }

  Verdict conclude(const RunEnd&) override {
    for (auto& [manager, own] : managers_) close(manager, own);
    if (violation_) return violation_.verdict(incidents_);
    if (incidents_ == 0 && members_)
      return {.detail = "no manager has lost a subordinate", .judged = 0, .holds_without_cases = true};
    if (incidents_ == 0) return {false, "no manager has lost a report", 0};
    return {true,
            fmt::format("{}, {} given up; at most {} within the period", counted(incidents_, "incident"), given_up_,
                        counted(most_, "restart")),
            incidents_};
  }

 private:
  static constexpr std::uint32_t kAboveAll = UINT32_MAX;
  struct Manager {
    std::uint64_t incident = 0;  ///< the one under way; 0 before the first
    std::uint32_t order = 0;     ///< of the last one stopped in it
    EventPlace begun;
    bool escalated = false;
    std::deque<Time> restarts;
    std::uint32_t reports = 0;  ///< kAboveAll for a root, who can give work back to nobody
    std::uint32_t borne = 0;    ///< incidents that it may bear, as it was when this one began
  };

  const Value* options_of(AgentId manager) const {
    const Group& group = roster_.group_of(manager);
    return estimate_.options(group.name, group.protocol);
  }

  std::uint32_t restarts_allowed(AgentId manager, std::uint32_t reports) const {
    if (restarts_) return *restarts_;
    return option_in<std::uint32_t>(options_of(manager), "restarts")
        .value_or(reports == kAboveAll ? kAboveAll : restarts_borne(reports));
  }

  Duration period_of(AgentId manager) const {
    if (period_) return *period_;
    return option_in<Duration>(options_of(manager), "period").value_or(std::chrono::seconds(5));
  }

  void on_stopped(const Event& event, const WorkStopped& stopped) {
    Manager& own = managers_[event.agent];
    if (own.incident != stopped.incident) {
      close(event.agent, own);
      own = {stopped.incident,
             stopped.order,
             event,
             false,
             std::move(own.restarts),
             own.reports,
             restarts_allowed(event.agent, own.reports)};
      incidents_++;
    } else if (stopped.order >= own.order) {
      violation_.note(
          fmt::format("{} stops the work of {}, started later, after that of one started before, at {:.6f} s",
                      roster_.name(event.agent), roster_.name(stopped.report), seconds(event.time)),
          {{event.agent, stopped.report}, {{"incident", stopped.incident}}, {event}});
    }
    own.order = stopped.order;
  }

  void on_escalated(const Event& event, const Escalated& escalated) {
    Manager& own = managers_[event.agent];
    if (own.incident == escalated.incident) own.escalated = true;  // a later incident may have had no work to stop
    given_up_++;
  }

  /// The incident under way is over: if it was not given up, work has begun again.
  void close(AgentId manager, Manager& own) {
    if (own.incident == 0 || own.escalated) return;
    const Duration period = period_of(manager);
    while (!own.restarts.empty() && own.restarts.front() + period < own.begun.time) own.restarts.pop_front();
    own.restarts.push_back(own.begun.time);
    most_ = std::max(most_, own.restarts.size());
    if (own.restarts.size() > own.borne)
      violation_.note(fmt::format("{} begins again after {} within {}, the last at {:.6f} s, where {} are the most",
                                  roster_.name(manager), counted(own.restarts.size(), "incident"), rounded(period),
                                  seconds(own.begun.time), own.borne),
                      {{manager}, {{"incident", own.incident}}, {own.begun}});
  }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const std::optional<std::uint32_t> restarts_;
  const std::optional<Duration> period_;
  std::map<AgentId, Manager> managers_;
  bool members_ = false;  ///< the run has a hierarchy
  std::uint64_t incidents_ = 0;
  std::uint64_t given_up_ = 0;
  std::size_t most_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<SupervisionJudge>(
    {.name = "supervision",
     .family = "hierarchy",
     .summary = "restart intensity, and the order in which work stops",
     .about = "A case is a subordinate that a manager loses. The rules also hold without one. An incident that a "
              "manager escalates is not a restart.",
     .traits = {.checker = {.property = PropertyKind::safety},
                .idle_when_silent = true,
                .instance = {.examines_faults = true}}});

}  // namespace
}  // namespace conclave

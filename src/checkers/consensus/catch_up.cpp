// Catching up: every live replica reaches the slots that other honest replicas have decided. `progress` cannot show
// that, because a client needs only some of the replicas.
//
// A replica that is behind has one target at a time: the group's highest slot when it fell behind, or when it reached
// its previous target. So the state does not grow with the log, and a group that decides without end can be checked.
//
// Once a group has executed a request, only slots with requests are targets. A pipelined protocol ends with empty
// blocks, which not every replica learns of before the group falls silent. A replica that executes requests must
// also have executed its target, because it can decide a slot while it lacks an earlier one.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <optional>
#include <vector>

#include "checkers/violation.hpp"
#include "core/assert.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/new_checkers.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "core/work/run_end.hpp"
#include "observe/fault_timeline.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

class ReplicaCatchUp final : public Checker, public TimeDemand, public IdleRunReader {
 public:
  struct Options {
    Duration within = std::chrono::seconds(5);
    static const ParamTable& params() {
      static const auto table = Params<Options>().add(
          "within", &Options::within,
          "time for which a replica may lack a decided slot when the run ends; it restarts at `heal_at` and after the "
          "replica's downtime, and does not apply if the run has no message or timer left",
          {.least = Duration(1)});
      return table;
    }
  };
  ReplicaCatchUp(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        heal_at_(facts.heal_at),
        within_(options.within),
        timeline_(facts),
        replicas_(facts.roster.size()) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Decided, Checkpointed, Executed>(kind) || FaultTimeline::reads_record(kind);
  }

  void observe(const Event& event) override {
    if (timeline_.observe(event) || !roster_.cooperative(event.agent)) return;
    LogPosition& position = replicas_[index(event.agent)].position;
    if (const auto* decided = event.record->as<Decided>()) {
      position.decide(decided->sequence);
      advance({decided->sequence, event}, false);
    } else if (const auto* snapshot = event.record->as<Checkpointed>()) {
      position.checkpoint(snapshot->sequence);
      advance({snapshot->sequence, event}, false);
    } else if (const auto* executed = event.record->as<Executed>()) {
      position.execute(executed->sequence);
      advance({executed->sequence, event}, true);
    }
  }

  bool needs_time(Time stop_at) const override {
    for (const AgentId id : AgentRange{agent(0), roster_.size()})
      if (replicas_[index(id)].is_behind() && !is_excused(id, stop_at)) return true;
    return false;
  }

  void note_idle_run() override { is_idle_ = true; }

  Verdict conclude(const RunEnd& end) override {
    CaseCounts cases;
    for (const AgentId id : AgentRange{agent(0), roster_.size()})
      if (replicas_[index(id)].target.slot > 0) judge(id, end, cases);
    const std::uint64_t judged = cases.held + cases.violated;
    if (violation_) return with_cases(violation_.verdict(judged), cases);
    if (judged == 0) return with_cases({true, "no live replica had a slot of another one to catch up with", 0}, cases);
    return with_cases({true, counted(cases.held, "replica") + " caught up with the decided slots", judged}, cases);
  }

 private:
  struct Milestone {
    std::uint64_t slot = 0;
    EventPlace event;
  };
  /// What one replica has reported about its log.
  class LogPosition {
   public:
    void decide(std::uint64_t slot) {
      lowest_decided_ = std::min(lowest_decided_, slot);
      highest_decided_ = std::max(highest_decided_, slot);
    }
    void checkpoint(std::uint64_t slot) { applied_ = std::max(applied_, slot); }
    void execute(std::uint64_t slot) {
      executes_ = true;
      applied_ = std::max(applied_, slot);
    }
    /// `first_executed` is the slot of the group's first execution. A protocol need not execute requests at every
    /// replica, so decisions count for a replica that has executed nothing, unless they begin above that slot.
    std::uint64_t reached(std::optional<std::uint64_t> first_executed) const {
      const bool lacks_start = first_executed && applied_ < *first_executed && lowest_decided_ > *first_executed;
      return executes_ || lacks_start ? applied_ : std::max(applied_, highest_decided_);
    }

   private:
    std::uint64_t lowest_decided_ = std::numeric_limits<std::uint64_t>::max();
    std::uint64_t highest_decided_ = 0;
    std::uint64_t applied_ = 0;  ///< The highest slot that it has executed, or restored from a snapshot.
    bool executes_ = false;
  };
  struct Replica {
    LogPosition position;
    std::uint64_t reached = 0;
    Milestone target;   ///< Its slot is 0 until another replica has been ahead.
    Milestone highest;  ///< The group's highest slot. Only the entry of its first member holds it.
    /// The slot of the group's first execution. Only the entry of its first member holds it.
    std::optional<std::uint64_t> first_executed;
    bool has_met_target = false;
    bool is_behind() const { return reached < target.slot; }
  };

  void advance(const Milestone& step, bool has_requests) {
    const AgentRange group = roster_.group_of(step.event.agent).agents;
    Milestone& highest = replicas_[index(group.first)].highest;
    std::optional<std::uint64_t>& first_executed = replicas_[index(group.first)].first_executed;
    const bool is_first_execution = has_requests && !first_executed;
    const bool is_highest =
        is_first_execution ? step.slot != highest.slot : step.slot > highest.slot && (has_requests || !first_executed);
    if (is_first_execution) first_executed = step.slot;
    if (is_highest) highest = step;
    for (const AgentId id : is_highest || is_first_execution ? group : AgentRange{step.event.agent, 1}) {
      Replica& replica = replicas_[index(id)];
      if (replica.target.slot > highest.slot) replica.target = highest;
      const bool was_behind = replica.is_behind();
      replica.reached = replica.position.reached(first_executed);
      replica.has_met_target = replica.has_met_target || (was_behind && !replica.is_behind());
      if (!replica.is_behind() && replica.reached < highest.slot) replica.target = highest;
      CONCLAVE_ASSERT(replica.is_behind() == (replica.reached < highest.slot));
    }
  }

  /// If members change, a replica need not be one at the end. One that has lost its state counts as faulty.
  bool is_excused(AgentId id, Time end) const {
    return !timeline_.live(id, end - Duration(1)) || timeline_.lost_state(id, {}) || roster_.group_of(id).plan;
  }

  void judge(AgentId id, const RunEnd& end, CaseCounts& cases) {
    const Replica& replica = replicas_[index(id)];
    if (replica.is_behind() && is_excused(id, end.at)) return void(cases.excused++);
    if (!replica.is_behind()) return void(cases.held++);
    const auto& [slot, decision] = replica.target;
    const Time due = std::max({decision.time, heal_at_, timeline_.up_since(id, end.at - Duration(1))}) + within_;
    if ((due > end.at && !is_idle_) || end.interrupted) {
      (replica.has_met_target ? cases.held : cases.undecided)++;
      if (!replica.has_met_target) cases.decided_at = std::max(cases.decided_at, due);
      return;
    }
    cases.violated++;
    violation_.note(
        fmt::format("{} never got beyond slot {}, although {} reached slot {} at {:.6f} s", roster_.name(id),
                    replica.reached, roster_.name(decision.agent), slot, seconds(decision.time)),
        {{id}, {}, {decision}});
  }

  const Roster& roster_;
  const Time heal_at_;
  const Duration within_;
  FaultTimeline timeline_;
  std::vector<Replica> replicas_;  ///< Indexed by agent.
  Violation violation_;
  bool is_idle_ = false;  ///< Nothing is pending, so more time would not help a replica that is behind.
};

const bool registered = NewCheckerCatalog::add<ReplicaCatchUp>(
    {.name = "catch_up",
     .family = "consensus",
     .summary = "every live replica reaches the last slot that an honest replica has decided",
     .about = "A case is a replica that another one has been ahead of. A replica reaches a slot with the event "
              "`executed` or `checkpointed`, or with `decided` if it executes no requests. Once the group has executed "
              "a request, a replica may lack slots without requests at the end of the log. It is excused if it is down "
              "at the end, has lost its state, or belongs to a group whose members change.",
     .traits = {.checker = {.property = PropertyKind::liveness},
                .idle_when_silent = true,
                .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave

// Catching up: every live replica reaches the slots that other honest replicas have decided. `progress` cannot show
// that, because a client needs only some of the replicas.
// LaggingReplicas defines which replicas are behind, and since when.
//
// Without `stop_at`, the run waits for a replica that is behind until `within` has passed, counted at the earliest from
// the end of the planned faults. If `stop_at` comes before the deadline of a replica that has long been behind, the
// check is untested and names the `stop_at` that decides it.
//
// A run also gives the slowest executor time to finish its blocks, however long that takes. So the last slot's block
// has a deadline of its own.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/assert.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/hosting/executor_events.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/consensus/lagging_replicas.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

/// The slots that the replicas of one group must reach, in ascending order. Once the group has executed a request, only
/// slots with requests count. A pipelined protocol ends with empty blocks, which not every replica learns of.
class RequiredSlots {
 public:
  void note_request() {
    if (std::exchange(has_executions_, true)) return;
    slots_.clear();
    events_.clear();
  }

  /// A slot with requests requires note_request().
  void add(std::uint64_t sequence, const Event& event, bool has_requests) {
    if (has_requests != has_executions_ || sequence <= highest()) return;
    slots_.push_back({.sequence = sequence, .at = event.time});
    events_.emplace_back(event);
  }

  std::span<const LaggingReplicas::ExecutedSlot> all() const { return slots_; }
  std::uint64_t highest() const { return slots_.empty() ? 0 : slots_.back().sequence; }
  /// The event with which the first replica reached the slot at this position.
  const EventPlace& first_event(std::size_t position) const { return events_.at(position); }
  /// True if another replica was the first to reach any of the first `count` slots.
  bool has_other_led(AgentId id, std::size_t count) const {
    CONCLAVE_ASSERT(count <= events_.size());
    return std::ranges::any_of(std::span(events_).first(count),
                               [id](const EventPlace& each) { return each.agent != id; });
  }

 private:
  std::vector<LaggingReplicas::ExecutedSlot> slots_;
  std::vector<EventPlace> events_;
  bool has_executions_ = false;
};

class ReplicaCatchUp final : public Checker, public EndDemand {
 public:
  struct Options {
    Duration within = std::chrono::seconds(5);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("within", &Options::within,
                   "time for which a replica may lack a decided slot when the run ends; it restarts at `heal_at` and "
                   "after the "
                   "replica's downtime or silence, and does not apply if the run has no message or timer left",
                   {.least = Duration(1)})
              .derived();
      return table;
    }
  };
  ReplicaCatchUp(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        heal_at_(facts.heal_at),
        within_(options.within),
        cuts_(connectivity_of(facts)),
        timeline_(facts),
        changes_(facts),
        lagging_(facts.roster, timeline_, *changes_, &facts.estimate),
        demand_(hold_open(facts, *this)) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Decided, Checkpointed, Executed, BlockExecuted>(kind) || FaultTimeline::reads_record(kind) ||
           changes_.reads_record(kind);
  }

  void observe(const Event& event) override {
    changes_.observe(event);
    if (timeline_.observe(event)) return;
    if (AgentExcuses(roster_).for_event(event.agent).is_permanent) {
      note_excused_report(event);
      return;
    }

    if (const auto* decided = event.record->as<Decided>()) {
      lagging_.on_decided(event, decided->sequence);
      slots_of(event.agent).add(decided->sequence, event, false);
    } else if (const auto* snapshot = event.record->as<Checkpointed>()) {
      lagging_.on_checkpointed(event, snapshot->sequence);
      slots_of(event.agent).add(snapshot->sequence, event, false);
    } else if (const auto* executed = event.record->as<Executed>()) {
      lagging_.on_executed(event, executed->sequence);
      RequiredSlots& slots = slots_of(event.agent);
      slots.note_request();
      if (!lagging_.has_executor(event.agent)) slots.add(executed->sequence, event, true);
    } else if (const auto* block = event.record->as<BlockExecuted>()) {
      lagging_.on_block_executed(event, block->sequence);
      slots_of(event.agent).add(block->sequence, event, true);
      last_blocks_[event.agent] = {block->sequence, {block->ended - block->took - block->waited, block->ended}};
    }
  }

  Time waits_until(Time faults_end, Time stop_at) const override {
    if (earliest_deadline(heal_at_, stop_at) == kNever) return kStartOfRun;
    return earliest_deadline(std::max(heal_at_, faults_end), stop_at);
  }

  /// Churn restarts the bound after the plan has ended, so the run cannot know these deadlines.
  Time latest_deadline(Time now) const override {
    Time latest = kStartOfRun;
    for (const auto& [first, slots] : groups_)
      for (const Member& member : lagging_.members(roster_.group_of(first), slots.all(), now)) {
        if (member.behind_since == kNever || !timeline_.was_down(member.id, {member.behind_since, now})) continue;
        const Time due = lagging_.deadline(member, within_, heal_at_, now);
        if (due >= now) latest = std::max(latest, due);
      }
    return latest;
  }

  Verdict conclude(const RunEnd& end) override {
    CaseCounts cases;
    for (const auto& [first, slots] : groups_) judge_group(roster_.group_of(first), slots, end, cases);

    const std::uint64_t judged = cases.held + cases.violated + followers_;
    if (violation_) return with_cases(violation_.verdict(judged), cases);
    if (!long_lag_.empty()) return untested(cases);
    if (judged == 0) return with_cases({true, "no live replica had a slot of another one to catch up with", 0}, cases);

    // A run that is stopped under load can find all followers a moment behind their leader.
    Verdict verdict{.detail = counted(cases.held, "replica") + " caught up with the decided slots",
                    .judged = judged,
                    .holds_without_cases = followers_ > 0};
    if (cases.undecided > 0) verdict.detail += fmt::format("; {} still had time to do so", cases.undecided);
    return with_cases(std::move(verdict), cases);
  }

 private:
  using Member = LaggingReplicas::Member;

  struct FinishedBlock {
    std::uint64_t sequence = 0;
    TimeWindow in_executor;  ///< From the replica's decision until the end of the block.
  };

  static constexpr Duration kBriefLagLeast = std::chrono::seconds(1);

  /// The replicas that have kept up are no evidence that one which is far behind catches up.
  Verdict untested(CaseCounts cases) const {
    cases.excused += std::exchange(cases.held, 0);
    const std::int64_t deciding_s = (cases.decided_at - kStartOfRun) / std::chrono::seconds(1) + 1;
    return {.detail = fmt::format("{}, but the run ended before its deadline; `stop_at: {}s` would decide the check",
                                  long_lag_, deciding_s),
            .judged = cases.undecided,
            .values = {{"deadline_ns", cases.decided_at}},
            .cases = cases};
  }

  /// The time for which a connected replica may trail the others. A derived bound has ten steps of recovery, each of
  /// which covers the protocol's timers and a round of messages.
  Duration brief_lag(Time end) const {
    constexpr std::int64_t kBriefLagsPerBound = 10, kBriefLagsPerRun = 4;
    return std::max(kBriefLagLeast, std::min(within_ / kBriefLagsPerBound, (end - kStartOfRun) / kBriefLagsPerRun));
  }

  /// False for a member that has only just fallen behind, restarted, or regained its link to the replica `ahead`.
  bool has_lagged_long(const Member& member, AgentId ahead, Time end) const {
    const bool is_cut_off = cuts_ && cuts_->separates(member.id, ahead, instant_before(end));
    const Duration length = is_cut_off ? kBriefLagLeast : brief_lag(end);
    const bool has_reconnected = cuts_ && !is_cut_off && cuts_->separates(member.id, ahead, {end - length, end});
    return !has_reconnected && lagging_.deadline(member, length, heal_at_, end) <= end;
  }

  RequiredSlots& slots_of(AgentId replica) { return groups_[roster_.group_of(replica).agents.first]; }

  /// Returns kNever if no member is behind. No bound begins before `start`.
  Time earliest_deadline(Time start, Time end) const {
    Time due = kNever;
    for (const auto& [first, slots] : groups_)
      for (const Member& member : lagging_.members(roster_.group_of(first), slots.all(), end))
        due = std::min(due, lagging_.deadline(member, within_, start, end));
    return due;
  }

  void judge_group(const Group& group, const RequiredSlots& slots, const RunEnd& end, CaseCounts& cases) {
    const std::vector<Member> members = lagging_.all_members(group, slots.all());

    for (const AgentId id : group.agents) {
      const auto member = std::ranges::lower_bound(members, id, {}, &Member::id);
      const bool is_member = member != members.end() && member->id == id;
      if (lagging_.reached(id) < slots.highest()) {
        if (is_member)
          judge_lag(*member, slots, end, cases);
        else
          cases.excused++;
      } else if (is_member && note_late_executor(id, slots)) {
        cases.violated++;
      } else {
        cases.held += slots.has_other_led(id, slots.all().size());
      }
    }
  }

  /// Returns true after noting a violation. The bound counts from when the replica had decided the last slot and
  /// another one had finished it, so that no fault of the network or of a host adds to the wait.
  bool note_late_executor(AgentId id, const RequiredSlots& slots) {
    const auto last = last_blocks_.find(id);
    if (last == last_blocks_.end() || slots.all().empty() || last->second.sequence != slots.highest()) return false;
    const auto [decided, ended] = last->second.in_executor;
    if (ended - std::max({decided, slots.all().back().at, heal_at_}) <= within_) return false;

    const EventPlace& first = slots.first_event(slots.all().size() - 1);
    violation_.note(
        fmt::format("{} executed slot {} only at {:.6f} s, although {} had done so at {:.6f} s", roster_.name(id),
                    slots.highest(), seconds(ended), roster_.name(first.agent), seconds(first.time)),
        {{id}, {}, {first}});
    return true;
  }

  /// A replica that is excused for good may lie. So its reports make no slot required, and only show that it has moved.
  void note_excused_report(const Event& event) {
    std::uint64_t sequence = 0;
    if (const auto* decided = event.record->as<Decided>()) sequence = decided->sequence;
    if (const auto* snapshot = event.record->as<Checkpointed>()) sequence = snapshot->sequence;
    if (const auto* executed = event.record->as<Executed>()) sequence = executed->sequence;

    std::uint64_t& highest = reported_while_excused_[event.agent];
    highest = std::max(highest, sequence);
  }

  bool has_reported(AgentId id, std::uint64_t sequence) const {
    const auto highest = reported_while_excused_.find(id);
    return highest != reported_while_excused_.end() && highest->second >= sequence;
  }

  /// True if a fault that began by the deadline lasts until the end. One that has ended only moves the deadline.
  bool is_still_excused(const Member& member, Time due, Time end) const {
    const bool is_absent = lagging_.is_absent(member.id, end) || AgentExcuses(roster_).for_event(member.id, end);
    if (is_absent && (due >= end || AgentExcuses(roster_).for_event(member.id, due))) return true;

    // The excuse of an `omit` can end with its latest loss, although more may follow.
    return std::ranges::any_of(roster_.planned_faults(member.id), [&](const PlannedFault& fault) {
      if (fault.window.from > due || !fault.window.overlaps(instant_before(end))) return false;
      return traits_of(BehaviourKind::kName, fault.behaviour).fault.only_omits &&
             AgentExcuses(roster_).for_work(member.id, {std::max(member.behind_since, fault.window.from), due}) &&
             AgentExcuses(roster_).for_work(member.id, {end - within_, end});
    });
  }

  void judge_lag(const Member& member, const RequiredSlots& slots, const RunEnd& end, CaseCounts& cases) {
    CONCLAVE_ASSERT(member.behind_since != kNever);
    const Time due = lagging_.deadline(member, within_, heal_at_, end.at);
    if (is_still_excused(member, due, end.at) || has_reported(member.id, slots.all()[member.first_missing].sequence)) {
      cases.excused++;
      return;
    }

    const EventPlace& decision = slots.first_event(member.first_missing);
    // In an idle run, more time would not help a replica that is behind.
    if ((due > end.at && !end.idle) || end.interrupted) {
      cases.undecided++;
      followers_ += slots.has_other_led(member.id, member.first_missing);
      if (end.interrupted || !has_lagged_long(member, decision.agent, end.at)) return;

      cases.decided_at = std::max(cases.decided_at, due);
      long_lag_ =
          fmt::format("{} has {} of {} and has been behind since {:.6f} s", roster_.name(member.id),
                      lagging_.reached(member.id), counted(slots.highest(), "slot"), seconds(member.behind_since));
      return;
    }

    cases.violated++;
    violation_.note(
        fmt::format("{} never got beyond slot {}{}, although {} reached slot {} at {:.6f} s", roster_.name(member.id),
                    lagging_.reached(member.id), timeline_.lost_state(member.id, {}) ? " after it lost its state" : "",
                    roster_.name(decision.agent), slots.all()[member.first_missing].sequence, seconds(decision.time)),
        {{member.id}, {}, {decision}});
  }

  const Roster& roster_;
  const Time heal_at_;
  const Duration within_;
  const Connectivity* const cuts_;  ///< It is null if the driver records no faults.
  FaultTimeline timeline_;
  WorkView<MemberChanges> changes_;
  LaggingReplicas lagging_;
  std::map<AgentId, RequiredSlots> groups_;                  ///< The key is the group's first agent.
  std::map<AgentId, std::uint64_t> reported_while_excused_;  ///< The highest such slot of each replica.
  std::map<AgentId, FinishedBlock> last_blocks_;
  Violation violation_;
  std::uint64_t followers_ = 0;  ///< The number of undecided replicas that have reached an earlier slot of another.
  std::string long_lag_;         ///< It describes an undecided replica that has long been behind, if there is one.
  Subscription demand_;
};

const bool registered = CheckerCatalog::add<ReplicaCatchUp>(
    {.name = "catch_up",
     .family = "consensus",
     .summary = "every live replica reaches the last slot that an honest replica has decided",
     .about =
         "A case is a replica that another one has been ahead of. A replica reaches a slot with the event "
         "`executed` or `checkpointed`, or with `decided` if it executes no requests. With an executor, it must also "
         "have finished the slot's block, and that of the last slot within the bound even if the run lasts longer. "
         "Once the group has executed "
         "a request, a replica may lack slots without requests at the end of the log. It is excused if it goes down "
         "for good before it is overdue, or is not a member at the end. A replica that has lost its state must reach "
         "the slots again. One that is behind and not yet overdue is undecided, and leaves the check untested if that "
         "has lasted for 1 s. Unless the replica is cut off, it must also have lasted for a tenth of `within` or a "
         "quarter of the run.",
     .traits = {.checker = {.property = PropertyKind::liveness},
                .idle_when_silent = true,
                .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave

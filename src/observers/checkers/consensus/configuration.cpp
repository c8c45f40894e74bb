// Configuration: the honest replicas of a group with `changes` pass through its plan in order (core/member_plan.hpp).
//
//   - A stage is decided in one slot, which follows that of the previous configuration.
//   - A replica uses an undecided stage only if the previous stage is decided. It may skip a joint stage unless the two
//     configurations have disjoint quorums.
//   - A replica that decides or installs slot i uses the last stage decided up to i, or a later one from a later slot.
//     With a `change_delay` d, it decides slot i with exactly the last stage decided up to i - d.
//   - No change starts before it is due, unless a Byzantine replica or a wrong clock can explain that.
//   - Rotating leaders follow from the members, so no two replicas propose in the same view of a slot.
//
// An event can precede the decision that justifies it in the same instant. So a suspect is judged again at the end.
//
// This complements `certificates`, which checks each quorum against the stage that a replica reports, and would believe
// a wrong one.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/estimate.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/reconfiguration.hpp"

namespace conclave {
namespace {

/// Returns true if a quorum of `before` and one of `after` can be disjoint. The result is exact for equal weights. With
/// other weights it can miss a pair, whose consequences `agreement` reports.
bool finds_disjoint_quorums(const MemberPlan& plan, const Stake& before, const Stake& after) {
  std::uint64_t taken = 0, left = after.total();
  for (const bool stays : {false, true})
    for (std::uint32_t rank = 0; rank < before.members() && taken < plan.quorum(before); rank++) {
      if (before.weight(rank) == 0 || (after.weight(rank) > 0) != stays) continue;
      taken += before.weight(rank);
      left -= after.weight(rank);
    }
  return left >= plan.quorum(after);
}

class ConfigurationOrder final : public Checker {
 public:
  ConfigurationOrder(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), perfect_clocks_(facts.estimate.perfect_clocks()), changes_(facts) {
    for (const Group& group : roster_.groups())
      if (group.plan) traits_ = replica_traits(group);
  }

  bool reads_record(const RecordType& kind) const override {
    return (traits_ && is_kind_among<Decided, Checkpointed, StageConfigured, ChangeDecided, Proposed>(kind)) ||
           changes_.reads_record(kind);
  }

  void observe(const Event& event) override {
    changes_.observe(event);
    const Group& group = roster_.group_of(event.agent);
    if (!group.plan || !scope_.covers(event.agent) || violation_) return;

    const ReplicaTraits& traits = *traits_;
    const StageInLog used = changes_->used_by(event.agent);
    dispatch_to(
        *event.record,
        [&](const Decided& decided) {
          consider({Act::reaches, event, used, decided.sequence});
        },
        [&](const Checkpointed& state) {
          if (traits.change_delay == 0) consider({Act::reaches, event, used, state.sequence});
        },
        [&](const StageConfigured& now) {
          if (traits.change_delay == 0) amend_step(event, used);
          consider({Act::uses, event, {now.stage, now.sequence}, now.sequence});
        },
        [&](const ChangeDecided& change) {
          consider({Act::decides, event, {change.stage, change.sequence}, change.sequence});
          consider({Act::reaches, event, used, change.sequence});
        },
        [&](const Proposed& proposed) {
          if (traits.rotates_leader && !traits.every_replica_proposes) on_proposed(event, proposed);
        });
  }

  Verdict conclude(const RunEnd& end) override {
    for (const Claim& claim : suspects_)
      if (const std::string fault = fault_of(claim); !fault.empty())
        return {false,
                fmt::format("at {:.6f} s, {} {}", seconds(claim.at.time), roster_.name(claim.at.agent), fault),
                judged_,
                {{claim.at.agent}, {{"slot", claim.slot}, {"stage", claim.stage.stage}}, {claim.at}}};
    if (violation_) return violation_.verdict(judged_);

    if (!traits_ && std::ranges::any_of(roster_.whole().groups(), [](const Group& group) { return bool(group.plan); }))
      return {.detail = "its members are fixed", .judged = 0, .holds_without_cases = true};
    if (!traits_) return {true, "nothing was judged: no group has `members` or `changes`", judged_};
    if (judged_ == 0) return {true, "nothing was judged: no honest replica has decided anything", judged_};
    return {true,
            fmt::format("{} in order, {} of honest replicas",
                        counted(changes_->account().count(end.at).completed, "change"), counted(judged_, "event")),
            judged_};
  }

 private:
  /// A replica `uses` or `decides` a stage, or it `reaches` a slot while it uses one.
  enum class Act : std::uint8_t { uses, decides, reaches };
  struct Claim {
    Act act;
    EventPlace at;
    StageInLog stage;
    std::uint64_t slot;
  };

  void consider(const Claim& claim) {
    judged_++;
    if (!fault_of(claim).empty()) suspects_.push_back(claim);
  }

  /// Within one step, a replica may report its stage after the slots that led to it.
  void amend_step(const Event& event, StageInLog used) {
    for (auto claim = suspects_.rbegin(); claim != suspects_.rend() && claim->at.time == event.time; ++claim)
      if (claim->act == Act::reaches && claim->at.agent == event.agent) claim->stage = used;
  }

  /// Describes what is wrong with the claim. The text is empty if the decisions so far justify it.
  std::string fault_of(const Claim& claim) const {
    const Group& group = roster_.group_of(claim.at.agent);
    if (claim.stage.stage > group.plan->last_stage())
      return fmt::format("reported stage {}, but the plan ends with stage {}", claim.stage.stage,
                         group.plan->last_stage());
    if (claim.act == Act::reaches) return fault_of_slot(group, claim.stage, claim.slot);
    if (claim.stage.stage == 0) return {};

    constexpr Duration kRounding = std::chrono::microseconds(1);  // Python counts time in floating point
    if (const Time due = group.plan->due(claim.stage.stage); claim.at.time + kRounding < due && keeps_time(group))
      return fmt::format("reported {}, which is not due until {:.6f} s", stage_text(claim.stage.stage), seconds(due));
    return claim.act == Act::uses ? fault_of_use(group, claim.stage.stage, claim.at.time)
                                  : fault_of_decision(group, claim.stage);
  }

  bool keeps_time(const Group& group) const {
    const auto of_clock = [](const PlannedFault& fault) { return benign_fault(fault.behaviour) == BenignFault::clock; };
    return perfect_clocks_ && std::all_of(group.agents.begin(), group.agents.end(), [&](AgentId id) {
             return roster_.truthful(id) && std::ranges::none_of(roster_.planned_faults(id), of_clock);
           });
  }

  std::string fault_of_decision(const Group& group, StageInLog decided) const {
    if (const auto& last = changes_->last_decision(group); !last || last->slot < decided.slot)
      return fmt::format("decided {}, but no replica has emitted `Decided` for that slot", described(decided));
    if (const std::uint64_t first = changes_->decision_of(group, decided.stage)->slot; first != decided.slot)
      return fmt::format("decided {}, which was already decided in slot {}", described(decided), first);

    const PlanStage previous = (decided.stage - 1) / 2 * 2;
    const MemberChanges::Decision* before = changes_->decision_of(group, previous);
    if (previous == 0 || (before && before->slot < decided.slot)) return {};
    return fmt::format("decided {}, but no earlier slot holds {}", described(decided), stage_text(previous));
  }

  std::string fault_of_use(const Group& group, PlanStage stage, Time at) const {
    const auto decided = [&](PlanStage each) {
      const MemberChanges::Decision* decision = changes_->decision_of(group, each);
      return each == 0 || (decision && decision->at.time <= at);
    };

    if (decided(stage) || decided(stage - 1)) return {};
    const MemberPlan& plan = *group.plan;
    const bool direct = !is_joint(stage) && !finds_disjoint_quorums(plan, plan.stake(stage - 2), plan.stake(stage));
    if (direct && decided(stage - 2)) return {};
    return fmt::format("used {} before {} was decided", stage_text(stage), stage_text(stage - (direct ? 2 : 1)));
  }

  std::string fault_of_slot(const Group& group, StageInLog used, std::uint64_t slot) const {
    const StageInLog expected = changes_->stage_for(group, slot);
    const bool ahead = traits_->change_delay == 0 && used.slot > slot && used.stage > expected.stage;
    if (used == expected || ahead) return {};
    return fmt::format("used {} at slot {}, where {} applies", described(used), slot, described(expected));
  }

  static std::string described(StageInLog held) {
    return stage_text(held.stage) + (held.slot == 0 ? "" : fmt::format(" (of slot {})", held.slot));
  }

  void on_proposed(const Event& event, const Proposed& proposed) {
    const EventPlace first = proposals_.try_emplace({proposed.sequence, proposed.view}, event).first->second;
    if (first.agent == event.agent) return;
    violation_.note(roster_, event,
                    fmt::format("and {} disagree on the leader: both proposed for slot {} in view {}",
                                roster_.name(first.agent), proposed.sequence, proposed.view),
                    {{first.agent}, {{"view", proposed.view}, {"slot", proposed.sequence}}, {first}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  const bool perfect_clocks_;
  WorkView<MemberChanges> changes_;
  std::optional<ReplicaTraits> traits_;  ///< The traits of the group, if it has a plan.
  std::vector<Claim> suspects_;
  /// The first proposal of each slot and view.
  std::map<std::pair<std::uint64_t, std::uint64_t>, EventPlace> proposals_;
  std::uint64_t judged_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<ConfigurationOrder>(
    {.name = "configuration",
     .family = "consensus",
     .summary = "replicas apply the planned changes of members in order, and in the same slots",
     .about = "For a group with `members` or `changes`. Fails if an honest replica uses a configuration before the "
              "previous one is decided, or decides a slot with another configuration than the log gives. Where leaders "
              "rotate, it also fails if two honest replicas propose in the same view of a slot. A case is an event of "
              "an honest replica that depends on the group's members.",
     .traits = {.checker = {.property = PropertyKind::safety},
                .idle_when_silent = true,
                .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave

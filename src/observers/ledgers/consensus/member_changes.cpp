#include "observers/ledgers/consensus/member_changes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/dispatch_to.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/group_stake.hpp"
#include "core/text/join_text.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/reconfiguration.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

MemberChanges::MemberChanges(const RunFacts& facts)
    : roster_(facts.roster),
      timeline_(facts),
      account_(
          {.name = std::string(kMemberChangesWork),
           .definition = "a planned change of members, offered at its `at`, started when a replica uses or decides "
                         "one of its stages, and completed by the last decision that needs the old configuration"},
          timeline_, [this](Time end, const WorkAccount::Visit& visit) { each(end, visit); }) {
  for (const Group& group : roster_.groups())
    if (group.plan)
      groups_.emplace(group.agents.first,
                      GroupProgress{replica_traits(group).change_delay, tolerates_only_crashes(group)});
  if (!groups_.empty()) replicas_.resize(roster_.size());
}

void MemberChanges::observe(const Event& event) {
  timeline_.observe(event);
  replicas_[index(event.agent)].last_event = event;
  if (event.kind != EventKind::emitted) return;

  const Group& group = roster_.group_of(event.agent);
  if (!group.plan) return;
  GroupProgress& progress = groups_.at(group.agents.first);
  if (!progress.only_crashes && !roster_.truthful(event.agent)) return;

  Replica& replica = replicas_[index(event.agent)];
  if (FaultTimeline::loses_state(event) || recovers_from_disk(event)) replica = {.uses = {}, .last_event = event};
  dispatch<Voted, Decided, Checkpointed, LogRecovered, StageConfigured>(
      *event.record, [&](const auto& record) { replica.reached = std::max(replica.reached, record.sequence); });

  dispatch_to(
      *event.record,
      [&](const Decided& decided) {
        if (!progress.last || progress.last->slot < decided.sequence) progress.last = {decided.sequence, event};
      },
      [&](const StageConfigured& used) {
        if (used.stage > group.plan->last_stage()) return;
        replica.uses = {used.stage, used.sequence};
        if (used.stage >= progress.reached_at.size()) progress.reached_at.resize(used.stage + 1, event.time);
      },
      [&](const ChangeDecided& change) {
        if (change.stage > 0 && change.stage <= group.plan->last_stage())
          progress.decided.try_emplace(change.stage, Decision{change.sequence, event});
      });
}

const MemberChanges::Decision* MemberChanges::decision_of(const Group& group, PlanStage stage) const {
  const auto& decided = progress_of(group).decided;
  const auto found = decided.find(stage);
  return found == decided.end() ? nullptr : &found->second;
}

StageInLog MemberChanges::stage_for(const Group& group, std::uint64_t slot) const {
  const GroupProgress& progress = progress_of(group);
  for (auto each = progress.decided.rbegin(); each != progress.decided.rend(); ++each)
    if (each->second.slot + progress.delay <= slot) return {each->first, each->second.slot};
  return {};
}

Time MemberChanges::first_use(const Group& group, PlanStage stage) const {
  const std::vector<Time>& times = progress_of(group).reached_at;
  return stage < times.size() ? times[stage] : kNever;
}

Time MemberChanges::completion(const Group& group, std::uint32_t change) const {
  const Decision* decision = decision_of(group, 2 * change);
  return decision ? std::max(decision->at.time, first_use(group, 2 * change)) : kNever;
}

void MemberChanges::each(Time end, const WorkAccount::Visit& visit) const {
  for (std::size_t position = 0; position < roster_.groups().size(); position++) {
    const Group& group = roster_.groups()[position];
    for (std::uint32_t change = 1; group.plan && change <= group.plan->changes(); change++) {
      const Decision* decision = decision_of(group, 2 * change);
      const Time started = std::min(first_use(group, 2 * change - 1), decision ? decision->at.time : kNever);
      // A fast clock or a Byzantine proposer can start a change before it is due.
      const Time offered = std::min(group.plan->due(2 * change), started);
      WorkUnit unit{.number = change, .part = position, .offered = offered, .started = started};
      if (const Time ended = completion(group, change); ended != kNever) unit.end(ended, true);
      if (offered < end || started != kNever) visit(unit);
    }
  }
}

std::vector<ConfigurationPeriod> MemberChanges::periods(const Group& group) const {
  if (!group.plan) return {{0, Stake(group), {kStartOfRun, kNever}}};

  std::vector<ConfigurationPeriod> all;
  for (Time from = kStartOfRun; from != kNever;) {
    const auto number = static_cast<std::uint32_t>(all.size());
    all.push_back({number, group.plan->stake(2 * number), {from, completion(group, number + 1)}});
    from = first_use(group, 2 * number + 1);
  }
  return all;
}

/// The replicas whose votes cannot be expected, each with the reason.
std::map<AgentId, std::string> MemberChanges::absences(const Group& group, Time end) const {
  std::uint64_t needed = last_decision(group).value_or(Decision{}).slot;
  for (const AgentId id : group.agents) needed = std::max(needed, used_by(id).slot);

  std::map<AgentId, std::string> absent;
  for (const AgentId id : group.agents) {
    if (timeline_.down(id, end) || AgentExcuses(roster_).for_event(id, end))
      absent[id] = timeline_.down(id, end) ? "down" : "Byzantine";
    else if (const std::uint64_t reached = replicas_[index(id)].reached; reached < needed)
      absent[id] = fmt::format("at slot {} of {}", reached, needed);
  }
  return absent;
}

MemberChanges::Wait MemberChanges::wait_of(const WorkUnit& change, Time end) const {
  constexpr std::size_t kNamedMax = 5;
  const Group& group = group_of(change);
  const auto number = static_cast<std::uint32_t>(change.number);
  if (number > 1 && completion(group, number - 1) == kNever) return {{}, fmt::format("change {}", number - 1)};
  if (stage_for(group, last_decision(group).value_or(Decision{}).slot + 1).stage >= 2 * number)
    return {{}, fmt::format("a replica that uses configuration {}, which is decided (`StageConfigured`)", number)};

  // A delayed change is decided by the old members alone. Any other may also wait for its newcomers to catch up.
  const PlanStage old = 2 * number - 2, deciding = progress_of(group).delay > 0 ? old : old + 1;
  const std::map<AgentId, std::string> absent = absences(group, end);
  VoteSet present;
  for (const AgentId id : group.agents)
    if (!absent.contains(id)) present.add(group.agents.rank(id), group.agents.count);

  Wait wait;
  std::vector<std::string> names;
  for (const auto& [id, reason] : absent) {
    const std::uint32_t rank = group.agents.rank(id);
    const bool joins = change.started == kNever && !group.plan->is_member(rank, old);
    const auto needs = [&](const PlannedConfiguration& each) {
      return each.stake.weight(rank) > 0 && (joins || each.stake.weight_of(present) < group.plan->quorum(each.stake));
    };
    if (std::ranges::none_of(group.plan->of(deciding), needs)) continue;
    wait.replicas.push_back(id);
    if (names.size() == kNamedMax) continue;
    names.push_back(fmt::format("{} ({})", roster_.name(id), reason));
    if (const EventPlace& last = replicas_[index(id)].last_event; last.agent == id) wait.events.push_back(last);
  }

  std::ranges::stable_sort(wait.events, {}, &EventPlace::time);
  wait.text =
      names.empty() ? "a quorum of " + stage_text(change.started == kNever ? old : deciding) : join_text(names, ", ");
  if (wait.replicas.size() > kNamedMax) wait.text += fmt::format(" and {} more", wait.replicas.size() - kNamedMax);
  return wait;
}

std::string stage_text(PlanStage stage) {
  if (!is_joint(stage)) return fmt::format("configuration {}", stage / 2);
  return fmt::format("joint configuration {} and {}", stage / 2, stage / 2 + 1);
}

}  // namespace conclave

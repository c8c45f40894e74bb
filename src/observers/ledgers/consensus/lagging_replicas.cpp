#include "observers/ledgers/consensus/lagging_replicas.hpp"

#include <algorithm>
#include <chrono>
#include <limits>

#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/agent_options.hpp"
#include "core/groups/execution.hpp"
#include "core/hosting/executor_events.hpp"
#include "observers/ledgers/deadline_clock.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// A replica stays behind if it has been up, and has lacked a slot, for this long.
constexpr Duration kNotedLagLeast = std::chrono::seconds(1);

/// Returns kNever if the replica is no member at the end. While members change, it must belong to both configurations.
Time start_of_membership(std::span<const ConfigurationPeriod> periods, std::uint32_t rank) {
  Time since = kStartOfRun;
  for (const ConfigurationPeriod& period : periods)
    if (period.stake.weight(rank) == 0) since = std::max(since, period.window.until);
  return since;
}

/// Returns kNever if the replica has kept its state since then.
Time first_loss_of_state(const FaultTimeline& faults, AgentId replica, Time after) {
  Time first = kNever;
  for (const Downtime& downtime : faults.downtimes(replica, {after, kNever}))
    if (downtime.state_lost && downtime.window.until > after) first = std::min(first, downtime.window.until);
  return first;
}

bool has_lost_memory(const FaultTimeline& faults, AgentId replica, Time after) {
  return std::ranges::any_of(faults.downtimes(replica, {after, kNever}), [after](const Downtime& downtime) {
    return downtime.work_kept != Downtime::WorkKept::all && downtime.window.until > after;
  });
}

}  // namespace

LaggingReplicas::LaggingReplicas(const Roster& roster, const FaultTimeline& faults, const MemberChanges& changes,
                                 const NetworkEstimate* estimate)
    : roster_(roster), faults_(faults), changes_(changes), progress_(roster) {
  if (!estimate) return;

  for (const Group& group : roster.groups()) {
    const AgentOptions options(*estimate, group);
    if (options.all(kExecutionOptions).empty()) continue;

    first_finished_.try_emplace(group.agents.first);
    with_executor_.resize(roster.size());
    for (const AgentId id : group.agents) {
      const std::optional<ExecutionSection> section = execution_in(options.of(id, kExecutionOptions), group);
      with_executor_[index(id)] = section && section->cost(1, 1) > Duration::zero();
    }
  }
}

LaggingReplicas::Progress LaggingReplicas::remembered(AgentId replica) const {
  Progress progress = progress_[replica];
  // A restart from disk empties the executor's queue, and restores the replica's snapshot.
  if (progress.queued > progress.applied && has_lost_memory(faults_, replica, progress.at)) {
    progress.applied = std::max(progress.applied, progress.checkpoint);
    progress.queued = 0;
  }

  const Time lost_at = first_loss_of_state(faults_, replica, progress.at);
  if (lost_at == kNever) return progress;

  const Loss loss{reached(replica, progress), lost_at};
  return {.executes = progress.executes, .loss = loss.slot >= progress.loss.slot ? loss : progress.loss};
}

void LaggingReplicas::observe(const Event& event) {
  if (const auto* decided = event.record->as<Decided>()) on_decided(event, decided->sequence);
  if (const auto* executed = event.record->as<Executed>()) on_executed(event, executed->sequence);
  if (const auto* block = event.record->as<BlockExecuted>()) on_block_executed(event, block->sequence);
  if (const auto* snapshot = event.record->as<Checkpointed>()) on_checkpointed(event, snapshot->sequence);
}

void LaggingReplicas::note_decision(const Event& event, std::uint64_t sequence) {
  Progress progress = remembered(event.agent);
  progress.lowest_decided = std::min(progress.lowest_decided, sequence);
  progress.highest_decided = std::max(progress.highest_decided, sequence);
  progress.at = event.time;
  progress_[event.agent] = progress;
}

void LaggingReplicas::on_executed(const Event& event, std::uint64_t sequence) {
  const Progress before = remembered(event.agent);
  if (!before.executes) first_executed_.try_emplace(roster_.group_of(event.agent).agents.first, sequence);

  const bool is_queued = has_executor(event.agent);
  progress_[event.agent] = {.applied = is_queued ? before.applied : sequence,
                            .queued = sequence,
                            .checkpoint = before.checkpoint,
                            .at = event.time,
                            .executes = true,
                            .loss = before.loss};
  if (!is_queued && !first_finished_.empty()) note_finished(event, sequence);
}

void LaggingReplicas::on_block_executed(const Event& event, std::uint64_t sequence) {
  Progress progress = remembered(event.agent);
  progress.applied = sequence < progress.queued ? sequence : std::max(sequence, progress.checkpoint);
  progress.at = event.time;
  progress_[event.agent] = progress;
  note_finished(event, sequence);
}

void LaggingReplicas::note_finished(const Event& event, std::uint64_t sequence) {
  const auto group = first_finished_.find(roster_.group_of(event.agent).agents.first);
  if (group == first_finished_.end()) return;

  std::vector<ExecutedSlot>& slots = group->second;
  if (slots.empty() || slots.back().sequence < sequence) slots.push_back({.sequence = sequence, .at = event.time});
}

std::vector<LaggingReplicas::ExecutedSlot> LaggingReplicas::finished(const Group& group,
                                                                     std::vector<ExecutedSlot> slots) const {
  const auto known = first_finished_.find(group.agents.first);
  if (known == first_finished_.end()) return slots;

  for (ExecutedSlot& slot : slots) {
    const auto first = std::ranges::lower_bound(known->second, slot.sequence, {}, &ExecutedSlot::sequence);
    slot.at = first == known->second.end() ? kNever : first->at;
  }
  std::erase_if(slots, [](const ExecutedSlot& slot) { return slot.at == kNever; });
  return slots;
}

void LaggingReplicas::on_checkpointed(const Event& event, std::uint64_t sequence) {
  Progress progress = remembered(event.agent);
  progress.checkpoint = std::max(progress.checkpoint, sequence);
  if (progress.queued <= progress.applied) progress.applied = std::max(progress.applied, sequence);
  progress.at = event.time;
  progress_[event.agent] = progress;
}

/// A protocol need not execute requests at every replica. So decisions count for a replica that has executed nothing,
/// unless they begin above the slot of the group's first execution.
std::uint64_t LaggingReplicas::reached(AgentId replica, const Progress& progress) const {
  const auto first = first_executed_.find(roster_.group_of(replica).agents.first);
  const bool lacks_start =
      first != first_executed_.end() && progress.applied < first->second && progress.lowest_decided > first->second;
  return lacks_start ? progress.applied : std::max(progress.applied, progress.highest_decided);
}

std::uint64_t LaggingReplicas::reached(AgentId replica) const {
  return reached(replica, remembered(replica));
}

/// A replica lacks a forgotten slot from the loss of its state on, and any other slot from its first execution on.
Time LaggingReplicas::start_of_lag(AgentId replica, std::span<const ExecutedSlot> missing) const {
  const Loss loss = remembered(replica).loss;
  const auto never_reached = std::ranges::upper_bound(missing, loss.slot, {}, &ExecutedSlot::sequence);
  const Time since = never_reached == missing.end() ? kNever : never_reached->at;
  if (never_reached == missing.begin()) return since;

  return std::min(since, std::max(loss.at, missing.front().at));
}

std::vector<LaggingReplicas::Member> LaggingReplicas::all_members(const Group& group,
                                                                  std::span<const ExecutedSlot> slots) const {
  const std::vector<ConfigurationPeriod> periods = changes_.periods(group);

  std::vector<Member> all;
  for (const AgentId id : group.agents) {
    const Time joined = start_of_membership(periods, group.agents.rank(id));
    if (joined == kNever) continue;
    const auto missing = std::ranges::upper_bound(slots, reached(id), {}, &ExecutedSlot::sequence);
    const Time since = std::max(joined, start_of_lag(id, {missing, slots.end()}));
    all.push_back({id, static_cast<std::size_t>(missing - slots.begin()), since});
  }
  return all;
}

bool LaggingReplicas::is_absent(AgentId replica, Time end) const {
  const Time last = end - Duration(1);
  return AgentExcuses(roster_).for_event(replica, last) || faults_.is_down_for_good(replica, last);
}

std::vector<LaggingReplicas::Member> LaggingReplicas::members(const Group& group, std::span<const ExecutedSlot> slots,
                                                              Time end) const {
  std::vector<Member> present = all_members(group, slots);
  std::erase_if(present, [&](const Member& member) { return is_absent(member.id, end); });
  return present;
}

std::vector<TimeWindow> LaggingReplicas::ended_excuses(AgentId replica, Time now) const {
  std::vector<TimeWindow> periods;
  for (const PlannedFault& fault : roster_.planned_faults(replica)) {
    if (fault.window.until >= now || fault.window.until <= fault.window.from ||
        !AgentExcuses(roster_).for_work(replica, fault.window))
      continue;
    if (traits_of(BehaviourKind::kName, fault.behaviour).fault.only_omits) periods.push_back(fault.window);
  }
  return periods;
}

Time LaggingReplicas::deadline(const Member& member, Duration within, Time earliest_start, Time now) const {
  if (member.behind_since == kNever) return kNever;

  std::vector<TimeWindow> interruptions = ended_excuses(member.id, now);
  for (const Downtime& downtime : faults_.downtimes(member.id)) {
    const auto [from, until] = downtime.window;
    interruptions.push_back({from, until == kNever ? std::max(from, now) : until});
  }
  std::ranges::stable_sort(interruptions, {}, &TimeWindow::from);

  DeadlineClock clock(std::max(member.behind_since, earliest_start), within);
  for (const TimeWindow& interruption : interruptions) clock.interrupt(interruption);
  return clock.due();
}

std::uint64_t LaggingReplicas::reached_by_all(const Group& group, Time end) const {
  std::uint64_t least = std::numeric_limits<std::uint64_t>::max();
  for (const Member& member : members(group, {}, end)) least = std::min(least, reached(member.id));
  return least;
}

std::optional<LaggingReplicas::Lag> LaggingReplicas::lag(const Group& group, std::span<const ExecutedSlot> slots,
                                                         Time end, bool settled) const {
  Lag found;
  std::size_t longest = slots.size();
  for (const Member& member : members(group, slots, end)) {
    if (member.behind_since == kNever || (!settled && end < deadline(member, kNotedLagLeast, kStartOfRun, end)))
      continue;
    if (faults_.down(member.id, end - Duration(1))) continue;  // The note names only running replicas.
    found.replicas.push_back(member.id);
    if (member.first_missing >= longest) continue;
    longest = member.first_missing;
    found.last = member.id;
  }

  if (found.replicas.empty()) return std::nullopt;
  found.first_missing_slot = slots[longest].sequence;
  for (const ExecutedSlot& slot : slots.subspan(longest)) found.missing_requests += slot.requests;
  return found;
}

}  // namespace conclave

#include "observe/fault_timeline.hpp"

#include <algorithm>
#include <optional>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/fault_traits.hpp"
#include "observers/ledgers/fault_recorder.hpp"

namespace conclave {

bool loses_state_in(FaultEffect restart, const Roster& roster, AgentId id, StateOwner owner) {
  if (restart != FaultEffect::restarted_from_disk) return restart == FaultEffect::restarted_without_state;
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, roster.group_of(id).protocol);
  if (!protocol || !protocol->persists) return owner == StateOwner::protocol;
  // A user's protocol may itself be the one that deduplicates and orders, unless it is a replica.
  return owner == StateOwner::delivery_layers &&
         (protocol->built_in || protocol->traits.replica.quorum != QuorumRule::undeclared);
}

FaultTimeline::FaultTimeline(const RunFacts& facts)
    : roster_(&facts.roster), shared_(facts.faults ? &facts.faults->timeline() : nullptr) {}

bool FaultTimeline::record(const Event& event) {
  using Cause = Downtime::Cause;
  const FaultEffect effect = fault_effect(event);
  if (effect == FaultEffect::none) return false;
  if (shared_) return true;

  if (effect == FaultEffect::host_off) downtimes_[event.agent].add({Cause::host_off, {event.time, kNever}});
  if (effect == FaultEffect::host_on) end(event.agent, Cause::host_off, event.time, effect);
  if (effect == FaultEffect::crashed) begin_crash(event);
  if (is_process_restart(effect)) end(event.agent, Cause::crash, event.time, effect);
  if (effect == FaultEffect::paused) begin_pause(event);
  if (effect == FaultEffect::slowed || effect == FaultEffect::cut_off || effect == FaultEffect::other)
    note_impairment(event);
  return true;
}

// A new instance of a behaviour reports its crash again, so an earlier downtime can show that it began as planned.
void FaultTimeline::begin_crash(const Event& event) {
  const std::string& behaviour = event.record->as<FaultInjected>()->behaviour;
  DowntimeLog& log = downtimes_[event.agent];
  log.add({Downtime::Cause::crash, {event.time, kNever}});
  if (benign_fault(behaviour) != BenignFault::restart) return;

  const std::span<const Downtime> all = log.all();
  const auto began_as_planned = [&](const PlannedFault& planned) {
    if (planned.behaviour != behaviour || !planned.window.contains(event.time)) return false;
    const auto first =
        std::ranges::lower_bound(all, planned.window.from, {}, [](const Downtime& each) { return each.window.from; });
    return first != all.end() && first->window.from == planned.window.from;
  };
  Downtime crash = all.back();
  crash.has_unplanned_end = std::ranges::none_of(roster_->planned_faults(event.agent), began_as_planned);
  log.replace(all.back(), crash);
}

// No event marks the start or the end of a pause. The plan alone does not show who pauses, because a fault for the
// leader is planned for its whole group.
void FaultTimeline::begin_pause(const Event& event) {
  const std::string& behaviour = event.record->as<FaultInjected>()->behaviour;
  TimeWindow pause{event.time, event.time};
  for (const PlannedFault& planned : roster_->planned_faults(event.agent))
    if (planned.behaviour == behaviour && planned.window.contains(event.time))
      pause = {std::min(pause.from, planned.window.from), std::max(pause.until, planned.window.until)};
  if (pause.until == event.time) return;

  DowntimeLog& log = downtimes_[event.agent];
  const std::span<const Downtime> recent = log.around({event.time, kNever});
  const auto overlapped = std::ranges::find_if(recent, [&](const Downtime& earlier) {
    return earlier.cause == Downtime::Cause::pause && earlier.window.until > event.time;
  });
  if (overlapped != recent.end()) {
    Downtime longer = *overlapped;
    longer.window.until = std::max(longer.window.until, pause.until);
    log.replace(*overlapped, longer);
    return;
  }
  log.add({.cause = Downtime::Cause::pause, .window = {event.time, pause.until}, .began = pause.from});
}

// A fault reports at the end of a step, which can be after the end of its window.
void FaultTimeline::note_impairment(const Event& event) {
  const std::string& behaviour = event.record->as<FaultInjected>()->behaviour;
  const std::span<const PlannedFault> planned = roster_->planned_faults(event.agent);
  std::optional<std::size_t> latest;
  for (std::size_t i = 0; i < planned.size(); i++)
    if (planned[i].behaviour == behaviour && planned[i].window.from <= event.time &&
        (!latest || planned[i].window.from >= planned[*latest].window.from))
      latest = i;

  if (!latest || !noticed_.emplace(event.agent, *latest).second) return;
  const BenignFault kind = benign_fault(behaviour);
  if (kind != BenignFault::undeclared && kind != BenignFault::pause && kind != BenignFault::restart &&
      kind != BenignFault::stop && kind != BenignFault::segments)
    impairments_[event.agent].push_back({kind, planned[*latest].window, event.time});
}

void FaultTimeline::end(AgentId id, Downtime::Cause cause, Time at, FaultEffect restart) {
  DowntimeLog& log = downtimes_[id];
  const auto is_open = [cause](const Downtime& downtime) {
    return downtime.cause == cause && downtime.window.until == kNever;
  };
  if (std::ranges::none_of(log.around({kNever, kNever}), is_open)) log.add({cause, {at, kNever}});

  const std::span<const Downtime> recent = log.around({kNever, kNever});
  const Downtime& open = *std::find_if(recent.rbegin(), recent.rend(), is_open);
  Downtime ended = open;
  ended.window.until = at;
  if (restart == FaultEffect::restarted_from_disk) ended.work_kept = Downtime::WorkKept::started;
  if (loses_state_in(restart, *roster_, id, StateOwner::protocol)) ended.work_kept = Downtime::WorkKept::none;
  ended.state_lost = restart == FaultEffect::restarted_without_state;
  log.replace(open, ended);
  if (!ended.state_lost) return;

  // The crashes of behaviours further inside end with their instances. A new instance reports one that still lasts.
  for (const Downtime& inner : recent) {
    if (!is_open(inner)) continue;
    Downtime ended_inside = inner;
    ended_inside.window.until = at;
    log.replace(inner, ended_inside);
  }
}

const DowntimeLog& FaultTimeline::log_of(AgentId id) const {
  static const DowntimeLog kNeverDown;
  if (shared_) return shared_->log_of(id);
  const auto found = downtimes_.find(id);
  return found == downtimes_.end() ? kNeverDown : found->second;
}

std::span<const Downtime> FaultTimeline::downtimes(AgentId id) const {
  return log_of(id).all();
}

std::span<const Impairment> FaultTimeline::impairments(AgentId id) const {
  if (shared_) return shared_->impairments(id);
  const auto found = impairments_.find(id);
  return found == impairments_.end() ? std::span<const Impairment>() : found->second;
}

bool FaultTimeline::lost_inputs(AgentId id, TimeWindow during) const {
  return std::ranges::any_of(downtimes(id, during), [&](const Downtime& one) {
    return one.cause != Downtime::Cause::pause && one.window.overlaps(during);
  });
}

Duration FaultTimeline::time_paused(AgentId id, TimeWindow during) const {
  Duration total{};
  for (const Downtime& one : downtimes(id, during))
    if (one.cause == Downtime::Cause::pause && TimeWindow{one.began, one.window.until}.overlaps(during))
      total += std::min(one.window.until, during.until) - std::max(one.began, during.from);
  return total;
}

bool FaultTimeline::was_down(AgentId id, TimeWindow during) const {
  const auto all = downtimes(id, during);
  return std::any_of(all.begin(), all.end(), [&](const Downtime& one) { return one.window.overlaps(during); });
}

bool FaultTimeline::is_down_for_good(AgentId id, Time end) const {
  return std::ranges::any_of(downtimes(id, {end, end}), [end](const Downtime& downtime) {
    return downtime.window.contains(end) && !downtime.has_unplanned_end;
  });
}

Time FaultTimeline::up_since(AgentId id, Time at) const {
  Time since = log_of(id).latest_end_before(at);
  for (const Downtime& downtime : downtimes(id, {at, at})) {
    if (downtime.window.contains(at)) return kNever;
    if (downtime.window.until <= at) since = std::max(since, downtime.window.until);
  }
  return since;
}

bool FaultTimeline::lost_state(AgentId id, TimeWindow during) const {
  if (!log_of(id).has_lost_all_work_since(during.from)) return false;
  const auto all = downtimes(id, during);
  return std::any_of(all.begin(), all.end(),
                     [&](const Downtime& one) { return one.state_lost && during.contains(one.window.until); });
}

bool FaultTimeline::lost_state(AgentId id, TimeWindow during, StateOwner owner) const {
  if (!log_of(id).has_lost_work_since(during.from)) return false;
  return std::ranges::any_of(downtimes(id, during), [&](const Downtime& one) {
    if (one.work_kept == Downtime::WorkKept::all || !during.contains(one.window.until)) return false;
    return one.state_lost || loses_state_in(FaultEffect::restarted_from_disk, *roster_, id, owner);
  });
}

bool FaultTimeline::loses_state(const Event& event) {
  return fault_effect(event) == FaultEffect::restarted_without_state;
}

}  // namespace conclave

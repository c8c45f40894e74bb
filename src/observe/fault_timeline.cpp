#include "observe/fault_timeline.hpp"

#include <algorithm>

#include "core/fault_events.hpp"

namespace conclave {

bool FaultTimeline::observe(const Event& event) {
  using Cause = Downtime::Cause;
  if (event.kind == EventKind::stopped) {
    downtimes_[event.agent].push_back({Cause::host_off, {event.time, kNever}});
    return true;
  }
  if (event.kind == EventKind::restarted) {
    end(event.agent, Cause::host_off, event.time, false);
    return true;
  }
  const auto* fault = event.kind == EventKind::emitted ? event.record->as<FaultInjected>() : nullptr;
  if (!fault) return false;
  if (fault->what == "crashed") {
    downtimes_[event.agent].push_back({Cause::crash, {event.time, kNever}});
  } else if (fault->what.starts_with("recovered")) {
    end(event.agent, Cause::crash, event.time, loses_state(event));
  } else if (fault->what == "paused") {
    // No event marks the end of a pause.
    for (const PlannedFault& planned : roster_->planned_faults(event.agent))
      if (planned.behaviour == fault->behaviour && planned.window.contains(event.time))
        downtimes_[event.agent].push_back({Cause::pause, {event.time, planned.window.until}});
  }
  return true;
}

void FaultTimeline::end(AgentId id, Downtime::Cause cause, Time at, bool state_lost) {
  std::vector<Downtime>& all = downtimes_[id];
  const auto open = std::find_if(all.rbegin(), all.rend(), [cause](const Downtime& downtime) {
    return downtime.cause == cause && downtime.window.until == kNever;
  });
  Downtime& ended = open == all.rend() ? all.emplace_back(Downtime{cause, {at, at}}) : *open;
  ended.window.until = at;
  ended.state_lost = state_lost;
}

std::span<const Downtime> FaultTimeline::downtimes(AgentId id) const {
  const auto found = downtimes_.find(id);
  return found == downtimes_.end() ? std::span<const Downtime>() : found->second;
}

bool FaultTimeline::was_down(AgentId id, TimeWindow during) const {
  const auto all = downtimes(id);
  return std::any_of(all.begin(), all.end(), [&](const Downtime& one) { return one.window.overlaps(during); });
}

Time FaultTimeline::up_since(AgentId id, Time at) const {
  Time since = kStartOfRun;
  for (const Downtime& downtime : downtimes(id)) {
    if (downtime.window.contains(at)) return kNever;
    if (downtime.window.until <= at) since = std::max(since, downtime.window.until);
  }
  return since;
}

bool FaultTimeline::lost_state(AgentId id, TimeWindow during) const {
  const auto all = downtimes(id);
  return std::any_of(all.begin(), all.end(),
                     [&](const Downtime& one) { return one.state_lost && during.contains(one.window.until); });
}

bool FaultTimeline::loses_state(const Event& event) {
  const auto* fault = event.kind == EventKind::emitted ? event.record->as<FaultInjected>() : nullptr;
  return fault && fault->what == "recovered, state lost";
}

}  // namespace conclave

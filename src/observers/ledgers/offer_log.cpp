#include "observers/ledgers/offer_log.hpp"

#include <algorithm>

#include "core/faults/fault_events.hpp"

namespace conclave {

void ServedRequests::add(AgentId id, std::uint64_t number) {
  if (index(id) >= all_.size()) all_.resize(index(id) + std::size_t{1});
  all_[index(id)].add(number);
}

bool ServedRequests::contains(AgentId id, std::uint64_t number) const {
  return index(id) < all_.size() && all_[index(id)].contains(number);
}

const OfferLog::Workload* OfferLog::find(AgentId id) const {
  const std::uint32_t position = positions_[id];
  return position == 0 ? nullptr : &workloads_[position - 1];
}

OfferLog::Workload& OfferLog::find_or_add(AgentId id) {
  std::uint32_t& position = positions_[id];
  if (position == 0) {
    const OfferSchedule schedule = offer_schedule(estimate_, id);
    workloads_.push_back({.is_scheduled = schedule.requests > 0 && !schedule.burst(), .schedule = schedule});
    position = static_cast<std::uint32_t>(workloads_.size());
  }
  return workloads_[position - 1];
}

void OfferLog::observe(const Event& event) {
  if (event.kind == EventKind::requested) return on_requested(event);
  const FaultEffect effect = fault_effect(event);
  if (effect != FaultEffect::crashed && !is_process_restart(effect)) return;

  // The step that reports a crash or a restart may be the one that was given the request.
  const Workload* known = find(event.agent);
  if (!known || known->last_event + 1 != event.number) return;

  RequestSet& taken_up = find_or_add(event.agent).taken_up;
  if (effect == FaultEffect::crashed) {
    taken_up.remove(known->latest);
  } else {
    taken_up.add(known->latest);
  }
}

void OfferLog::on_requested(const Event& event) {
  if (event.message == 0) return;
  Workload& workload = find_or_add(event.agent);
  if (event.message <= workload.latest) return;

  // Crashes can overlap, so the one that lasts need not be the latest.
  const std::span<const Downtime> recent = faults_.downtimes(event.agent, {event.time, event.time});
  const bool crashed = std::ranges::any_of(recent, [&](const Downtime& one) {
    return one.cause == Downtime::Cause::crash && one.window.contains(event.time);
  });
  if (!crashed) workload.taken_up.add(event.message);
  workload.latest = event.message;
  workload.last_event = event.number;

  if (workload.is_scheduled) return;
  while (workload.times.size() + 1 < event.message)  // These requests were skipped while the host was off.
    workload.times.push_back(std::min(workload.schedule.at(workload.times.size() + 1), event.time));
  workload.times.push_back(event.time);
}

bool OfferLog::has(AgentId id, std::uint64_t number) const {
  const Workload* known = find(id);
  return known && number > 0 && number <= known->latest;
}

bool OfferLog::taken_up(AgentId id, std::uint64_t number) const {
  const Workload* known = find(id);
  return known && known->taken_up.contains(number);
}

Time OfferLog::offered(AgentId id, std::uint64_t number) const {
  const Workload& workload = *find(id);
  return workload.is_scheduled ? workload.schedule.at(number) : workload.times[number - 1];
}

void OfferLog::each_unserved(AgentId id, const ServedRequests& served, std::uint64_t size, Time end,
                             const WorkAccount::Visit& visit) const {
  if (size == 0) return;
  const std::uint64_t seen = has(id, 1) ? find(id)->latest : 0;
  std::uint64_t number = std::min(served.first_unserved(id), seen + 1);
  for (; number <= seen; number++)
    if (!served.contains(id, number))
      visit({.owner = id,
             .number = number,
             .offered = offered(id, number),
             .taken_up = taken_up(id, number),
             .count = size});

  const OfferSchedule schedule = offer_schedule(estimate_, id);
  for (const std::uint64_t due = schedule.before(end); number <= due;) {
    const std::uint64_t requests = schedule.burst() ? due - number + 1 : 1;
    visit({.owner = id,
           .number = number,
           .offered = schedule.at(number),
           .taken_up = false,
           .count = requests * size,
           .deferred = schedule.burst()});
    number += requests;
  }
}

}  // namespace conclave

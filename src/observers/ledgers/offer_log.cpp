#include "observers/ledgers/offer_log.hpp"

#include <algorithm>

#include "core/faults/fault_events.hpp"

namespace conclave {

void ServedRequests::add(AgentId id, std::uint64_t number) {
  if (index(id) >= all_.size()) all_.resize(index(id) + std::size_t{1});
  auto& [numbers, prefix] = all_[index(id)];
  while (numbers.size() < number) numbers.push_back(false);
  numbers[number - 1] = true;
  while (prefix < numbers.size() && numbers[prefix]) prefix++;
}

bool ServedRequests::contains(AgentId id, std::uint64_t number) const {
  return index(id) < all_.size() && number <= all_[index(id)].numbers.size() && all_[index(id)].numbers[number - 1];
}

void OfferLog::observe(const Event& event) {
  if (event.kind == EventKind::requested) return on_requested(event);
  const FaultEffect effect = fault_effect(event);
  if (effect != FaultEffect::crashed && !is_process_restart(effect)) return;

  // The step that reports a crash or a restart may be the one that was given the request.
  const auto& known = workloads_[event.agent];
  if (known && known->last_event + 1 == event.number) known->taken_up.back() = effect != FaultEffect::crashed;
}

void OfferLog::on_requested(const Event& event) {
  if (event.message == 0) return;
  auto& known = workloads_[event.agent];
  if (!known) known = std::make_unique<Workload>(Workload{offer_schedule(estimate_, event.agent)});
  Workload& workload = *known;
  if (event.message <= workload.taken_up.size()) return;

  // Crashes can overlap, so the one that lasts need not be the latest.
  const bool crashed = std::ranges::any_of(faults_.downtimes(event.agent), [&](const Downtime& one) {
    return one.cause == Downtime::Cause::crash && one.window.contains(event.time);
  });
  while (workload.taken_up.size() < event.message) workload.taken_up.push_back(false);
  workload.taken_up.back() = !crashed;
  workload.last_event = event.number;

  if (is_scheduled(workload.schedule)) return;
  while (workload.times.size() + 1 < event.message)  // These requests were skipped while the host was off.
    workload.times.push_back(std::min(workload.schedule.at(workload.times.size() + 1), event.time));
  workload.times.push_back(event.time);
}

bool OfferLog::has(AgentId id, std::uint64_t number) const {
  const auto& known = workloads_[id];
  return known && number > 0 && number <= known->taken_up.size();
}

bool OfferLog::taken_up(AgentId id, std::uint64_t number) const {
  return has(id, number) && workloads_[id]->taken_up[number - 1];
}

Time OfferLog::offered(AgentId id, std::uint64_t number) const {
  const Workload& workload = *workloads_[id];
  return is_scheduled(workload.schedule) ? workload.schedule.at(number) : workload.times[number - 1];
}

void OfferLog::each_unserved(AgentId id, const ServedRequests& served, std::uint64_t size, Time end,
                             const WorkAccount::Visit& visit) const {
  if (size == 0) return;
  const std::uint64_t seen = has(id, 1) ? workloads_[id]->taken_up.size() : 0;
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

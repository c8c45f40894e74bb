#include "observers/outcomes/delivery/pending_retries.hpp"

#include <algorithm>

#include "core/faults/fault_events.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

/// The margin covers the time for which the sender's link or handler can delay its timer.
Duration retry_wait_with_margin(const RetrySchedule& schedule, std::uint32_t attempt) {
  const Duration wait = schedule.longest_wait_after(attempt);
  return wait + wait / 8;
}

}  // namespace

PendingRetries::PendingRetries(const Roster& roster, const std::vector<RetrySchedule>& schedules) {
  for (const RetrySchedule& schedule : schedules) {
    if (!schedule.is_finite()) continue;
    schedules_.emplace_back(roster.find(schedule.group)->agents, schedule);
    first_wait_ = std::max(first_wait_, retry_wait_with_margin(schedule, 1));
  }
}

EventKinds PendingRetries::interests() const {
  return schedules_.empty() ? EventKinds{} : EventKinds{EventKind::emitted, EventKind::dropped};
}

void PendingRetries::observe(const Event& event) {
  if (schedules_.empty()) return;

  const bool is_emitted = event.kind == EventKind::emitted;
  const bool may_lose = event.kind == EventKind::dropped || (is_emitted && event.record->as<FaultInjected>());
  if (may_lose && !is_work_over_) first_retries_due_ = event.time + first_wait_;
  if (!is_emitted) return;

  const auto sender =
      std::ranges::find_if(schedules_, [&](const auto& group) { return group.first.contains(event.agent); });
  if (sender == schedules_.end()) return;

  if (const auto* dead = event.record->as<DeadLettered>()) due_.erase({event.agent, dead->token});

  // The repairs of an ordering layer have no token.
  const auto* again = event.record->as<Retransmitted>();
  if (!again || again->token == 0) return;
  const Copy copy{event.agent, again->token};
  if (is_work_over_ && event.time > first_retries_due_ && !due_.contains(copy)) return;

  due_[copy] = event.time + retry_wait_with_margin(sender->second, again->attempt);
  if (!is_work_over_ && due_.size() > 2 * remaining_) forget_overdue(event.time);
}

Time PendingRetries::effects_due(Time, Time) const {
  is_work_over_ = true;

  Time latest = first_retries_due_;
  for (const auto& [copy, due] : due_) latest = std::max(latest, due);
  return latest;
}

void PendingRetries::forget_overdue(Time now) {
  std::erase_if(due_, [now](const auto& pending) { return pending.second < now; });
  remaining_ = due_.size();
}

}  // namespace conclave

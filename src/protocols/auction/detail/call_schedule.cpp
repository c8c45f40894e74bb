#include "protocols/auction/detail/call_schedule.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

bool CallSchedule::is_rushed(Time now, std::uint64_t task) const {
  const ScheduledTask& listed = at(task);
  return listed.due && (listed.needs_rush || now > times_.last_plain_call(listed.task, *listed.due)) &&
         now <= times_.last_call(listed.task, *listed.due);
}

void CallSchedule::add(Time now, const AuctionTask& task, std::optional<Time> due, Duration earliest, Outbox& out) {
  const bool is_new =
      tasks_.emplace(task.number, ScheduledTask{.task = task, .due = due, .call_at = now + earliest}).second;
  CONCLAVE_ASSERT(is_new);
  if (earliest > Duration::zero()) out.set_timer(timer_of(task.number), earliest);
}

void CallSchedule::keep(const AuctionTask& task) {
  CONCLAVE_ASSERT(sessions_.has_task(task.number));
  if (!contains(task.number)) tasks_.emplace(task.number, ScheduledTask{.task = task, .calls = 1});
}

void CallSchedule::schedule_call(Time now, std::uint64_t task, Time latest, Outbox& out) {
  ScheduledTask& listed = tasks_.at(task);
  listed.call_at = listed.due ? std::min(latest, times_.next_forced_call(now, listed.task, *listed.due)) : latest;
  out.set_timer(timer_of(task), listed.call_at - now);
}

void CallSchedule::advance_call(Time now, std::uint64_t task, Duration delay, Outbox& out) {
  ScheduledTask& listed = tasks_.at(task);
  listed.call_at = std::min(listed.call_at, now + delay);
  out.set_timer(timer_of(task), std::max(Duration::zero(), listed.call_at - now));
}

void CallSchedule::set_timers_again(Time now, Outbox& out) const {
  for (const auto& [task, listed] : tasks_)
    if (!sessions_.has_task(task)) out.set_timer(timer_of(task), std::max(Duration::zero(), listed.call_at - now));
}

/// Tasks share a call if it is scheduled for the same time. Those without `due` stay together only for their first
/// call, because their retries leave out different bidders.
std::vector<AuctionTask> CallSchedule::gather_lot(std::uint64_t task,
                                                  const std::function<bool(std::uint64_t)>& is_queued,
                                                  Outbox& out) const {
  const ScheduledTask& own = at(task);
  const auto joins = [&](std::uint64_t number) {
    const auto other = tasks_.find(number);
    return other != tasks_.end() && (number - 1) / lot_ == (task - 1) / lot_ && !sessions_.has_task(number) &&
           !is_queued(number) && other->second.call_at == own.call_at &&
           (other->second.due || other->second.calls == 0) && other->second.excluded == own.excluded;
  };
  if (!joins(task)) return {own.task};

  std::uint64_t number = task;
  while (joins(number - 1)) number--;
  std::vector<AuctionTask> lot;
  for (; joins(number); number++) {
    lot.push_back(at(number).task);
    if (number != task) cancel_call(number, out);
  }
  return lot;
}

void CallSchedule::begin_call(Time now, AuctionTask& task) {
  ScheduledTask& listed = tasks_.at(task.number);
  listed.calls++;
  if (!listed.due) return;
  task.within = is_rushed(now, task.number) ? times_.rushed_limit(now, task, *listed.due)
                                            : std::min(task.within, times_.plain_limit(now, task, *listed.due));
}

void CallSchedule::prepare(Time now, Session& session) const {
  for (std::size_t position = 0; position < session.tasks.size(); position++) {
    const auto listed = tasks_.find(session.tasks[position].number);
    if (listed == tasks_.end()) continue;
    session.states[position].due = listed->second.due;
    session.states[position].rushed = is_rushed(now, listed->first);
    session.due = std::max(session.due, listed->second.due);
    if (position == 0) session.excluded.insert(listed->second.excluded.begin(), listed->second.excluded.end());
  }
}

void CallSchedule::rush(std::uint64_t task) {
  ScheduledTask& listed = tasks_.at(task);
  CONCLAVE_ASSERT(listed.due);
  listed.needs_rush = true;
}

std::size_t CallSchedule::exclude(std::uint64_t task, const std::set<AgentId>& bidders) {
  std::set<AgentId>& excluded = tasks_.at(task).excluded;
  excluded.insert(bidders.begin(), bidders.end());
  return excluded.size();
}

}  // namespace conclave

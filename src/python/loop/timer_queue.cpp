#include "python/loop/timer_queue.hpp"

#include "python/loop/asyncio.hpp"

namespace conclave::python {

Py LoopTimer::find_owner() {
  if (!owner) owner = Asyncio::get().helpers.call<"awaiting_task">(future);
  return owner.get();
}

void TimerQueue::add(LoopTimer timer) {
  const std::uint64_t number = timer.number;
  pending_.emplace(timer.due_ns, number);
  timers_.emplace_hint(timers_.end(), number, Listed{std::move(timer)});
}

LoopTimer TimerQueue::remove(std::uint64_t number) {
  Listed listed = std::move(timers_.extract(number).mapped());
  if (listed.due_rank == 0) {
    pending_.erase({listed.timer.due_ns, number});
  } else {
    due_.erase(listed.due_rank);
    due_by_owner_.erase({listed.timer.owner.get(), listed.due_rank});
  }
  return std::move(listed.timer);
}

std::optional<LoopTimer> TimerQueue::take(std::uint64_t number) {
  return contains(number) ? std::optional(remove(number)) : std::nullopt;
}

std::vector<LoopTimer> TimerQueue::take_all() {
  std::vector<LoopTimer> taken;
  while (!timers_.empty()) taken.push_back(remove(timers_.begin()->first));
  return taken;
}

void TimerQueue::advance(std::int64_t now_ns) {
  while (!pending_.empty() && pending_.begin()->first <= now_ns) {
    const std::uint64_t number = pending_.begin()->second;
    LoopTimer timer = remove(number);
    Py owner = timer.find_owner();
    due_.emplace(++last_rank_, number);
    due_by_owner_.emplace(owner, last_rank_);
    timers_.emplace(number, Listed{std::move(timer), last_rank_});
  }
}

std::vector<LoopTimer> TimerQueue::take_due() {
  std::vector<LoopTimer> taken;
  while (any_due()) taken.push_back(remove(due_.begin()->second));
  return taken;
}

std::vector<LoopTimer> TimerQueue::take_due_of(Py owner) {
  std::vector<LoopTimer> taken;
  for (auto next = due_by_owner_.lower_bound({owner, 0}); next != due_by_owner_.end() && next->first == owner;)
    taken.push_back(remove(due_.at((next++)->second)));
  return taken;
}

}  // namespace conclave::python

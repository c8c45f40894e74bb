#include "python/loop/timer_queue.hpp"

namespace conclave::python {

void TimerQueue::add(LoopTimer timer) {
  const std::uint64_t number = timer.number;
  by_due_time_.emplace(timer.due_ns, number);
  timers_.emplace_hint(timers_.end(), number, std::move(timer));
}

LoopTimer TimerQueue::remove(std::uint64_t number) {
  LoopTimer timer = std::move(timers_.extract(number).mapped());
  by_due_time_.erase({timer.due_ns, number});
  return timer;
}

std::optional<LoopTimer> TimerQueue::take(std::uint64_t number) {
  return contains(number) ? std::optional(remove(number)) : std::nullopt;
}

std::vector<LoopTimer> TimerQueue::take_all() {
  std::vector<LoopTimer> taken;
  while (!timers_.empty()) taken.push_back(remove(timers_.begin()->first));
  return taken;
}

std::vector<LoopTimer> TimerQueue::take_due(std::int64_t now_ns) {
  std::vector<LoopTimer> taken;
  while (!by_due_time_.empty() && by_due_time_.begin()->first <= now_ns)
    taken.push_back(remove(by_due_time_.begin()->second));
  return taken;
}

}  // namespace conclave::python

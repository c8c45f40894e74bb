// The event loop's timers, which are timers of the engine.

#include <algorithm>
#include <cmath>
#include <utility>

#include "python/context.hpp"
#include "python/loop/event_loop.hpp"
#include "python/natives/native_effects.hpp"
#include "python/natives/timer_labelling.hpp"

namespace conclave::python {

namespace {

constexpr double kLoopTicksPerSecond = 1e9;
/// A timer that is further away never fires.
constexpr double kLoopWaitSecondsMax = 1e9;

double seconds_on_clock() {
  const Context* context = ContextScope::current();
  return static_cast<double>(nanoseconds(context ? context->now.value_or(kStartOfRun) : kStartOfRun)) /
         kLoopTicksPerSecond;
}

TimerKey loop_timer_key(std::uint64_t number) {
  return {.name = kAwaited, .layer = current_step().layer, .id = number};
}

}  // namespace

double EventLoop::time() const {
  return std::max(seconds_on_clock(), latest_deadline_seconds_);
}

Object EventLoop::deadline_after(Py delay) {
  return Object::own(api.PyNumber_Add(to_python(seconds_on_clock()).get(), delay));
}

Object EventLoop::call_at(const Object& when, Py callback, std::span<const Py> arguments, Py context) {
  const std::uint64_t number = new_number();
  Object handle = asyncio_.new_timer_handle(self_, callback, arguments, context, when, number);
  if (in_step_ || can_act()) {
    arm({.number = number, .deadline_seconds = when.as<double>(), .handle = handle});
    label_timer_by_place(loop_timer_key(number));
  }
  return handle;
}

std::uint64_t EventLoop::resolve_later(Py delay, Object future) {
  const auto deadline = deadline_after(delay).as<double>();
  const std::uint64_t number = new_number();
  if (in_step_ || can_act()) {
    arm({.number = number, .deadline_seconds = deadline, .future = std::move(future)});
    label_timer_by_place(loop_timer_key(number));
  }
  return number;
}

void EventLoop::arm(LoopTimer timer) {
  const Context& step = current_step();

  const double wait = std::isnan(timer.deadline_seconds) ? 0 : timer.deadline_seconds - seconds_on_clock();
  const Duration delay(std::llround(std::clamp(wait, -kLoopWaitSecondsMax, kLoopWaitSecondsMax) * kLoopTicksPerSecond));
  const Duration shortest(instant_rounds_ >= kInstantRoundsMax ? 1 : 0);
  if (wait < kLoopWaitSecondsMax)
    step.out->set_timer(loop_timer_key(timer.number), std::clamp(delay, shortest, kLongestDuration));

  if (in_step_ && delay <= Duration::zero() && shortest == Duration::zero()) undelayed_.push_back(timer.number);

  timer.due_ns = nanoseconds(step.view->now) + (step.out->spent() + delay).count();  // it can be in the past
  timers_.add(std::move(timer));
}

void EventLoop::cancel_timer(std::uint64_t number) {
  if (closed_ || !timers_.contains(number) || ((collecting_garbage || !in_step_) && !can_act())) return;
  current_step().out->cancel_timer(loop_timer_key(number));
  timers_.take(number);
}

void EventLoop::restore_timers() {
  for (LoopTimer& timer : timers_.take_all()) arm(std::move(timer));
}

void EventLoop::fire_timer(std::uint64_t number) {
  std::optional<LoopTimer> fired = timers_.take(number);
  if (!fired) return;

  count_instant_round(*fired);
  latest_deadline_seconds_ = std::max(latest_deadline_seconds_, fired->deadline_seconds);
  std::vector<LoopTimer> due = timers_.take_due(std::max(fired->due_ns, nanoseconds(current_step().view->now)));
  if (fired->future && due.empty()) return resolve_future(fired->future, api.none);

  // As in asyncio, all due timers run in one iteration, so the tasks that they wake take turns.
  // The engine knows no deadlines in the past, so the timer that it has fired need not be the earliest.
  const auto place = std::ranges::lower_bound(due, fired->due_ns, {}, &LoopTimer::due_ns);
  due.insert(place, std::move(*fired));
  for (const LoopTimer& timer : due) make_ready(timer);
}

void EventLoop::make_undelayed_timers_ready() {
  std::vector<LoopTimer> due;
  for (const std::uint64_t number : std::exchange(undelayed_, {})) {
    std::optional<LoopTimer> timer = timers_.take(number);
    if (!timer) continue;  // It has been cancelled.
    current_step().out->cancel_timer(loop_timer_key(number));
    due.push_back(std::move(*timer));
  }

  std::ranges::stable_sort(due, {}, &LoopTimer::due_ns);
  for (const LoopTimer& timer : due) make_ready(timer);
}

void EventLoop::count_instant_round(const LoopTimer& fired) {
  const bool new_instant = fired.due_ns > instant_ns_ + 1;
  if (!new_instant && fired.number <= last_of_round_) return;
  instant_ns_ = std::max(instant_ns_, fired.due_ns);
  instant_rounds_ = new_instant ? 0 : instant_rounds_ + 1;
  last_of_round_ = last_number_;
}

void EventLoop::make_ready(const LoopTimer& timer) {
  latest_deadline_seconds_ = std::max(latest_deadline_seconds_, timer.deadline_seconds);
  if (timer.handle) return ready_.push_back(timer.handle);
  call_soon(asyncio_.helpers.attribute<"resolve">().get(), std::array{timer.future.get(), api.none}, api.none);
}

}  // namespace conclave::python

// Steps, ready callbacks and tasks. The timers are in event_loop_timers.cpp.

#include "python/loop/event_loop.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "python/context.hpp"
#include "python/cpython/native_class.hpp"
#include "python/loop/lazy_task.hpp"

namespace conclave::python {

namespace {

template <TaskRole Role>
PyMethodDef task_done_method() {
  return native_method<EventLoop, 1>(
      "_task_done", [](EventLoop& loop, Arguments given) { loop.task_done(Object::borrow(given[0]), Role); });
}

}  // namespace

EventLoop::Running::Running(EventLoop& loop) : loop_(loop) {
  loop.asyncio_.running_loop.set(loop.self_);
  loop.in_step_ = true;
}

EventLoop::Running::~Running() {
  loop_.in_step_ = false;
  undelayed_.clear();
  loop_.asyncio_.running_loop.clear();
  for (; !ready_.empty(); ready_.pop_front()) loop_.never_run_.push_back(std::move(ready_.front()));
}

void EventLoop::start_handler(Py coroutine) {
  const bool runs_next = ready_.empty() && !error_ && !closed_;
  // A blocking loop runs its tasks on a simulated thread, and in debug mode a task records where it was made.
  if (!runs_next || may_block_ || debug || !LazyTask::try_start(*this, coroutine))
    create_task(coroutine, TaskRole::handler);
}

void EventLoop::finish_step(const Object& result) {
  if (result && is_coroutine(result.get())) start_handler(result.get());

  std::size_t left_in_iteration = 0;
  std::uint32_t timer_rounds = 0;
  for (std::uint32_t callbacks = 0; !ready_.empty() && !error_; callbacks++) {
    if (callbacks == kCallbacksPerStepMax)
      raise_runtime_error(fmt::format(
          "{} callbacks ran while no simulated time passed: asyncio.sleep(0) does not advance the clock", callbacks));

    // As in asyncio, a timer without a delay joins the next iteration. An endless series of them must not keep the step
    // from ending, so the engine fires the later ones, as it does those that find the loop idle.
    if (left_in_iteration == 0) {
      if (!undelayed_.empty() && timer_rounds < kInstantRoundsMax) {
        make_undelayed_timers_ready();
        timer_rounds++;
      }
      left_in_iteration = ready_.size();
    }

    run_next();
    left_in_iteration--;
  }
  if (error_) raise_exception(error_);
}

void EventLoop::run_next() {
  Object handle = std::move(ready_.front());
  ready_.pop_front();
  if (asyncio_.is_cancelled(handle)) return;
  if (may_block_) {
    object().call<"_run_or_hold">(handle);
  } else {
    asyncio_.run(handle);
  }
  asyncio_.recycle(std::move(handle));
}

void EventLoop::fail(Object error) {
  if (!error_ && !closed_) error_ = std::move(error);
}

Object EventLoop::call_soon(Py callback, std::span<const Py> arguments, Py context) {
  Object handle = asyncio_.new_handle(self_, callback, arguments, context);
  if (in_step_ || can_act()) ready_.push_back(handle);
  return handle;
}

void EventLoop::run_first(const std::vector<Object>& handles) {
  if (in_step_) ready_.insert(ready_.begin(), handles.begin(), handles.end());
}

std::uint64_t EventLoop::new_number() {
  const Context* context = ContextScope::current();
  const Time now = context ? context->true_now().value_or(kStartOfRun) : kStartOfRun;
  return last_number_ = std::max(static_cast<std::uint64_t>(nanoseconds(now)), last_number_ + 1);
}

Object EventLoop::hash_of(std::uint64_t number) const {
  return to_python(api.PyObject_Hash(to_python(std::pair(agent_, number)).get()));
}

Object EventLoop::create_private_future() {
  objects_++;
  return asyncio_.new_future(asyncio_.future_class, self_);
}

Object EventLoop::create_task(Py coroutine, TaskRole role, Object options) {
  Object hash = hash_of(++objects_);
  Object task = asyncio_.new_task(self_, coroutine, std::move(hash), objects_, std::move(options));
  adopt_task(task, role);
  return task;
}

void EventLoop::adopt_task(const Object& task, TaskRole role, std::uint64_t adoption) {
  if (released_) return;
  tasks_.try_emplace(task.get(), adoption, task);
  task.call<"add_done_callback">(done_callback(role));
}

Object EventLoop::withdraw_step(const Object& task) {
  for (std::size_t at = ready_.size(); at-- > 0;) {
    Object handle = ready_[at];
    if (asyncio_.helpers.call<"continued_task">(handle).get() != task.get()) continue;
    ready_.erase(ready_.begin() + static_cast<std::ptrdiff_t>(at));
    return handle;
  }
  return {};
}

const Object& EventLoop::done_callback(TaskRole role) {
  static std::array methods{task_done_method<TaskRole::background>(), task_done_method<TaskRole::critical>(),
                            task_done_method<TaskRole::handler>()};
  const auto position = static_cast<std::size_t>(role);
  if (!done_callbacks_[position])
    done_callbacks_[position] = Object::own(api.PyCFunction_NewEx(&methods[position], self_, nullptr));
  return done_callbacks_[position];
}

void EventLoop::task_done(const Object& task, TaskRole role) {
  tasks_.erase(task.get());
  if (role == TaskRole::background) {
    if (task.attribute<"_log_traceback">().as<bool>()) asyncio_.helpers.call<"task_failed">(self_, task);
  } else if (!task.call<"cancelled">().as<bool>()) {
    if (Object error = task.call<"exception">(); !error.is_none()) fail(std::move(error));
  } else if (role == TaskRole::handler) {
    object().call<"_handler_cancelled">(task);
  }
}

std::vector<Object> EventLoop::tasks() const {
  std::map<std::uint64_t, Object> by_age;
  for (const auto& entry : tasks_) by_age.insert(entry.second);
  std::vector<Object> all;
  all.reserve(by_age.size());
  for (const auto& entry : by_age) all.push_back(entry.second);
  return all;
}

void EventLoop::release() {
  // Each container is emptied before its objects are dropped, because their finalisers may call the loop.
  released_ = true;
  asks.end_all(*this);
  timers_.take_all();
  std::vector<Object>().swap(never_run_);
  const std::vector<Object> ended = tasks();
  tasks_.clear();
  done_callbacks_ = {};
  error_ = {};
}

}  // namespace conclave::python

// The task of an `async` handler, which is made only if the handler needs it.
//
// A task costs twice as much as a typical handler. So the handler's coroutine takes its first step without one, and a
// handler that returns None in that step never gets one. Otherwise the task is made as soon as code asks for it, or
// after the step. Its own first step then replays the coroutine's outcome, to which asyncio applies its usual rules.
//
// This applies since Python 3.11, and replaces `asyncio.current_task` and `asyncio.all_tasks`.
#pragma once

#include <cstdint>

#include "python/loop/event_loop.hpp"

namespace conclave::python {

class LazyTask {
 public:
  /// Gives the coroutine its first step now, and returns true. Returns false if the caller must make a task instead.
  /// Requires that this task's step would be the next callback of the loop.
  static bool try_start(EventLoop& loop, Py coroutine);

  /// If a handler of this loop runs without being asyncio's current task, makes it that and returns the task. Returns
  /// None otherwise. A `loop` of None stands for any loop.
  static Object enter_running(Py loop);
  /// Makes the task of the running handler, if it has none.
  static void make_running();
  /// The `send` and `throw` of the coroutine that the task sees in its first step.
  static Object replay(Py argument);

  LazyTask(const LazyTask&) = delete;
  LazyTask& operator=(const LazyTask&) = delete;

 private:
  /// The results of PyIter_Send().
  enum class Outcome : std::int8_t { raised = -1, returned = 0, yielded = 1 };

  LazyTask(EventLoop& loop, Py coroutine);
  ~LazyTask() { current_ = nullptr; }

  void run_coroutine();
  bool needs_task() const { return is_made_ || outcome_ != Outcome::returned || !value_.is_none(); }
  void make();
  void hand_over();

  /// Steps do not nest, so there is at most one instance.
  inline static LazyTask* current_ = nullptr;

  EventLoop& loop_;
  const Py coroutine_;
  const TaskNumbers numbers_;
  const Object context_ = Object::own(api.PyContext_CopyCurrent());
  bool is_running_ = false, is_made_ = false, is_entered_ = false;
  Object task_;
  Object first_step_;  ///< The task's first handle, which is kept out of the ready queue.
  Outcome outcome_ = Outcome::returned;
  Object value_;  ///< The object that the coroutine has raised, returned or yielded.
};

}  // namespace conclave::python

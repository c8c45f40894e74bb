// The core of an agent's event loop: its ready callbacks, its timers and its tasks. It is the base of the Python class
// `AgentLoop` (`conclave/_loop/_event_loop.py`), which adds the rest of asyncio's interface.
//
// The garbage collector does not see its references. That is sound because a loop lives until its agent ends, drops
// them all then, and takes no new ones.
//
// With a loop in Python, a protocol with `ask`, `gather` and timeouts took 2.5 times as long as SimPy's processes.
// Errors, transports and threads stay in Python. tests/cli/python/python_event_order_test.py compares the order of
// events in random programs with recorded fingerprints.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <vector>

#include "python/hosting/asks.hpp"
#include "python/loop/asyncio.hpp"
#include "python/loop/timer_queue.hpp"

namespace conclave::python {

/// The effect of a task's exception.
enum class TaskRole : std::uint8_t {
  background,  ///< it fails the run unless somebody takes it
  critical,    ///< it stops the agent
  handler,     ///< like `critical`, and a CancelledError stops the agent too unless this task itself was cancelled
};

/// The place of a task among the futures and tasks that its loop has made, and among the tasks that it has adopted.
struct TaskNumbers {
  std::uint64_t object, adoption;
};

class EventLoop {
 public:
  static constexpr std::uint32_t kCallbacksPerStepMax = 1u << 22;
  /// The most rounds of timers that can follow each other without a delay. Later ones take 1 ns, so that time advances.
  static constexpr std::uint32_t kInstantRoundsMax = 32;

  /// `self` is the Python object that contains it. With `may_block`, that object's `_run_or_hold` runs the handles.
  EventLoop(Py self, Asyncio& asyncio, AgentId agent, bool may_block)
      : self_(self), asyncio_(asyncio), agent_(agent), may_block_(may_block) {}
  /// The loop within a Python object, or nullptr.
  static EventLoop* of(Py object);

  Object object() const { return Object::borrow(self_); }
  AgentId agent() const { return agent_; }

  /// Calls `input`, and runs until nothing is ready. If the Object that it returns is a coroutine, that becomes a task.
  template <class Input>
  void step(const Input& input) {
    const Running running(*this);
    finish_step(input());
  }
  bool in_step() const { return in_step_; }
  /// Ends the step with this exception, unless an earlier one does.
  void fail(Object error);

  Object call_soon(Py callback, std::span<const Py> arguments, Py context);
  /// Puts handles before those that are ready.
  void run_first(const std::vector<Object>& handles);

  /// Seconds on the agent's clock. Timers are rounded to nanoseconds, but never see a time before their deadline.
  double time() const;
  static Object deadline_after(Py delay);
  Object call_at(const Object& when, Py callback, std::span<const Py> arguments, Py context);
  /// Gives the future the result None after the delay, and returns the timer's number.
  std::uint64_t resolve_later(Py delay, Object future);
  void cancel_timer(std::uint64_t number);
  void fire_timer(std::uint64_t number);
  /// Sets all timers again after a crash, which has dropped the engine's timers.
  void restore_timers();

  /// Follows the clock, so that an agent that restarts without its state does not use a number again.
  std::uint64_t new_number();
  Object create_future() { return asyncio_.new_hashed_future(self_, hash_of(++objects_)); }
  /// Makes a future that never gets into a set, and so needs no fixed hash. Tasks wait faster for the exact class.
  Object create_private_future();
  /// `options` is null or a dict of keywords for asyncio.Task.
  Object create_task(Py coroutine, TaskRole role, Object options = {});
  /// Keeps the task alive, because the garbage collector must not decide when it ends, and watches its end.
  void adopt_task(const Object& task, TaskRole role) { adopt_task(task, role, ++adopted_); }
  void task_done(const Object& task, TaskRole role);
  /// The tasks that have not ended, oldest first.
  std::vector<Object> tasks() const;

  // For a task that is made after its coroutine has begun (lazy_task.hpp).
  TaskNumbers reserve_task() { return {++objects_, ++adopted_}; }
  Object hash_of(std::uint64_t number) const;
  void adopt_task(const Object& task, TaskRole role, std::uint64_t adoption);
  /// Takes the handle that continues the task out of the ready queue. Returns null if there is none.
  Object withdraw_step(const Object& task);

  bool is_closed() const { return closed_; }
  void close() { closed_ = true; }
  /// Drops all references. Requires a closed loop.
  void release();

  bool debug = false;
  bool has_task_factory = false;
  PendingAsks asks;

 private:
  /// Makes the loop asyncio's running one.
  class Running {
   public:
    explicit Running(EventLoop& loop);
    ~Running();
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;

   private:
    EventLoop& loop_;
  };

  /// False in finalisers that must have no effects. Raises an error in the step of another agent.
  bool can_act() const { return object().call<"can_act">().as<bool>(); }
  const Object& done_callback(TaskRole role);

  void start_handler(Py coroutine);
  void finish_step(const Object& result);
  void run_next();

  void arm(LoopTimer timer);
  void count_instant_round(const LoopTimer& fired);
  void make_ready(const LoopTimer& timer);
  void make_undelayed_timers_ready();

  Py self_;
  Asyncio& asyncio_;
  AgentId agent_;
  bool may_block_;
  bool in_step_ = false, closed_ = false, released_ = false;
  Object error_;
  /// Only a loop in its step has ready handles, and steps do not nest. So all share one queue, which stays in the
  /// cache.
  inline static std::deque<Object> ready_;
  /// The numbers of the timers without a delay that the current iteration has set.
  inline static std::vector<std::uint64_t> undelayed_;

  std::uint64_t last_number_ = 0, objects_ = 0, adopted_ = 0;
  std::map<Py, std::pair<std::uint64_t, Object>> tasks_;  ///< each with its position in the order of adoption
  std::array<Object, 3> done_callbacks_;                  ///< The index is the role.

  double latest_deadline_seconds_ = 0;
  std::int64_t instant_ns_ = 0;
  std::uint64_t last_of_round_ = 0;  ///< a timer with a greater number begins the next round at this instant
  std::uint32_t instant_rounds_ = 0;
  TimerQueue timers_;
  std::vector<Object> never_run_;  ///< the handles that were ready when an exception stopped the agent
};

}  // namespace conclave::python

#include "python/loop/lazy_task.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/assert.hpp"
#include "core/user_error.hpp"
#include "python/cpython/native.hpp"

namespace conclave::python {

namespace {

/// A task that is made late costs more than one that is made at once, so a handler that has needed one gets the next
/// ones at once. This changes only the speed.
class LazyTaskBackoff {
 public:
  /// Handlers whose names have similar hashes share an instance.
  static LazyTaskBackoff& of(Py coroutine) {
    static std::array<LazyTaskBackoff, 1024> all;
    const PySize hash = api.PyObject_Hash(Object::borrow(coroutine).attribute<"__qualname__">().get());
    return all[static_cast<std::size_t>(hash) % all.size()];
  }

  /// Returns true if this call of the handler gets its task at once.
  bool skip() {
    if (skips_left_ == 0) return false;
    skips_left_--;
    return true;
  }

  void note_attempt(bool needed_task) {
    CONCLAVE_ASSERT(skips_left_ == 0);
    length_ = needed_task ? std::min(kGrowth * length_ + 1, kLengthMax) : length_ / 2;
    if (needed_task) skips_left_ = length_;
  }

 private:
  static constexpr std::uint32_t kGrowth = 8, kLengthMax = 1024;
  std::uint32_t length_ = 0, skips_left_ = 0;
};

/// A task takes a given context since Python 3.11.
constexpr int kLazyTasksMinorLeast = 11;

const bool registered =
    add_native<1>("enter_lazy_task", [](Arguments given) { return LazyTask::enter_running(given[0]); }) &&
    add_native<0>("make_lazy_task", [](Arguments) { LazyTask::make_running(); }) &&
    add_native<1>("replay_first_step", [](Arguments given) { return LazyTask::replay(given[0]); });

}  // namespace

bool LazyTask::try_start(EventLoop& loop, Py coroutine) {
  if (!api.layouts_are_known || api.minor_version < kLazyTasksMinorLeast || current_) return false;
  LazyTaskBackoff& backoff = LazyTaskBackoff::of(coroutine);
  if (backoff.skip()) return false;

  LazyTask lazy(loop, coroutine);
  lazy.run_coroutine();
  backoff.note_attempt(lazy.needs_task());
  if (lazy.needs_task()) lazy.hand_over();
  return true;
}

LazyTask::LazyTask(EventLoop& loop, Py coroutine) : loop_(loop), coroutine_(coroutine), numbers_(loop.reserve_task()) {
  current_ = this;
}

void LazyTask::run_coroutine() {
  check_status(api.PyContext_Enter(context_.get()));
  Py result = nullptr;
  is_running_ = true;
  outcome_ = static_cast<Outcome>(api.PyIter_Send(coroutine_, api.none, &result));
  is_running_ = false;
  value_ = outcome_ == Outcome::raised ? take_exception() : Object::own(result);
  check_status(api.PyContext_Exit(context_.get()));
}

void LazyTask::make() {
  if (std::exchange(is_made_, true)) return;
  task_ = Asyncio::get().helpers.call<"_LateTask">(coroutine_, loop_.object(), numbers_.object,
                                                   loop_.hash_of(numbers_.object), context_);
  first_step_ = loop_.withdraw_step(task_);
  loop_.adopt_task(task_, TaskRole::handler, numbers_.adoption);
}

void LazyTask::hand_over() {
  CONCLAVE_ASSERT(!is_running_);
  make();
  if (!first_step_) raise_runtime_error("the task of a handler could not be made");

  const Asyncio& asyncio = Asyncio::get();
  if (is_entered_) asyncio.module.call<"_leave_task">(loop_.object(), task_);
  asyncio.run(first_step_);
  task_.call<"_conclave_end_replay">();
}

Object LazyTask::enter_running(Py loop) {
  LazyTask* const lazy = current_;
  if (!lazy || !lazy->is_running_ || lazy->is_entered_) return none();
  if (loop != api.none && loop != lazy->loop_.object().get()) return none();

  lazy->make();
  if (!lazy->task_) return none();  // a finaliser has asked while the task is being made
  Asyncio::get().module.call<"_enter_task">(lazy->loop_.object(), lazy->task_);
  lazy->is_entered_ = true;
  return lazy->task_;
}

void LazyTask::make_running() {
  if (current_ && current_->is_running_) current_->make();
}

Object LazyTask::replay(Py argument) {
  const LazyTask* const lazy = current_;
  if (!lazy || lazy->is_running_ || !lazy->task_) throw UserError("no step of a handler is being replayed");

  // The handler has cancelled its own task. asyncio must act on that after this step, and not before it.
  if (argument != api.none) lazy->task_.call<"_conclave_renew_cancellation">();
  if (lazy->outcome_ == Outcome::yielded) return lazy->value_;
  if (lazy->outcome_ == Outcome::raised) raise_exception(lazy->value_);
  raise_exception(Object::own(api.PyImport_ImportModule("builtins")).call<"StopIteration">(lazy->value_));
}

}  // namespace conclave::python

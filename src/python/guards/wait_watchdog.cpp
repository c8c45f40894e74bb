#include "python/guards/wait_watchdog.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <string_view>
#include <utility>

#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "simulator/process/guard/call_guard.hpp"
#include "simulator/process/stack_signal.hpp"

namespace conclave::python {

namespace {

constexpr long kWatchTickNs = 500'000'000;
/// Ticks without progress until the interruption. After the first one, other agents need not wait as long.
constexpr int kTicksUntilFirstError = 6, kTicksUntilLaterError = 2;
constexpr int kInterruptionsMax = 4;
/// The CPU time of all threads in an idle tick. A library that computes on its own threads uses more.
constexpr std::int64_t kIdleCpuMicroseconds = 10'000;
constexpr int kExitUnsupportedWait = 2;

enum WatchSignal : std::uint8_t { kTickSignal = 4, kInterruptSignal };
int signal_number(WatchSignal which) {
  return SIGRTMIN + which;
}

struct ProgressSample {
  std::uint64_t call = 0;
  std::int64_t cpu_microseconds = 0;
  long disk_operations = 0;
  long preemptions = 0;
};

ProgressSample sample_progress() {
  rusage process{}, thread{};
  ::getrusage(RUSAGE_SELF, &process);
  ::getrusage(RUSAGE_THREAD, &thread);
  const auto in_microseconds = [](timeval time) { return std::int64_t{time.tv_sec} * 1'000'000 + time.tv_usec; };
  return {ContextScope::entries(), in_microseconds(process.ru_utime) + in_microseconds(process.ru_stime),
          process.ru_inblock + process.ru_oublock + process.ru_majflt, thread.ru_nivcsw};
}

ProgressSample last_progress;
volatile std::sig_atomic_t idle_ticks = 0, ticks_until_error = kTicksUntilFirstError;

void on_watch_tick(int);

/// Unless a tick `interrupts`, the kernel restarts the system call during which the tick arrives.
void install_tick_handler(bool interrupts) {
  struct sigaction action {};
  action.sa_handler = on_watch_tick;
  action.sa_flags = interrupts ? 0 : SA_RESTART;
  ::sigaction(signal_number(kTickSignal), &action, nullptr);
}

[[noreturn]] void end_waiting_process(const Context& context) {
  const auto print = [](std::string_view text) { return ::write(STDERR_FILENO, text.data(), text.size()) > 0; };

  // The thread is in a system call, so it does not hold the allocator's lock.
  print("conclave: error: ");
  print(context.roster && context.self != kNobody ? context.roster->name(context.self) : "Python code");
  print(
      " waits in compiled code, which is outside the simulation and cannot be interrupted: use a library whose "
      "sockets, threads and locks are Python's\n");

  std::raise(interpreter_stack_signal());
  ::_exit(kExitUnsupportedWait);
}

void on_watch_tick(int) {
  const int saved_errno = errno;
  const Context* context = ContextScope::current();
  const ProgressSample now = sample_progress(), before = std::exchange(last_progress, now);

  // An import may wait for a program or, if the scenario allows it, for the network.
  const bool waits = context && (context->component || context->self != kNobody) && now.call == before.call &&
                     now.cpu_microseconds - before.cpu_microseconds < kIdleCpuMicroseconds &&
                     now.disk_operations == before.disk_operations;
  if (!waits) idle_ticks = 0;
  if (waits) await_guard_supervisor();  // no ticks pass while a stopped supervisor holds the call
  // a preempted thread may only be waiting for a busy machine
  if (waits && now.preemptions == before.preemptions) idle_ticks = idle_ticks + 1;

  install_tick_handler(idle_ticks + 1 >= ticks_until_error);
  if (waits && idle_ticks >= ticks_until_error + kInterruptionsMax) end_waiting_process(*context);
  if (idle_ticks >= ticks_until_error) std::raise(signal_number(kInterruptSignal));
  errno = saved_errno;
}

/// Python has handled the interruption. It has not `failed` the agent if the wait is harmless, as in a debugger.
void note_interruption(bool failed) {
  if (failed && ticks_until_error == kTicksUntilLaterError) return;
  if (failed) ticks_until_error = kTicksUntilLaterError;
  idle_ticks = 0;
}

const bool registered =
    add_native<0>("wait_signals",
                  [](Arguments) { return std::pair(signal_number(kInterruptSignal), interpreter_stack_signal()); }) &&
    add_native<1>("note_interruption", [](Arguments given) { note_interruption(as<bool>(given[0])); });

}  // namespace

WaitWatchdog::WaitWatchdog() {
  install_tick_handler(false);

  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = signal_number(kTickSignal);
  event._sigev_un._tid = ::gettid();
  timer_t timer{};
  if (::timer_create(CLOCK_MONOTONIC, &event, &timer) != 0) return;

  timer_ = timer;
  const itimerspec period{.it_interval = {0, kWatchTickNs}, .it_value = {0, kWatchTickNs}};
  ::timer_settime(timer, 0, &period, nullptr);
}

WaitWatchdog::~WaitWatchdog() {
  if (timer_) ::timer_delete(*timer_);
}

}  // namespace conclave::python

#include "tools/explorer/execution/step_watch.hpp"

#include <execinfo.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <tuple>

#include "core/units.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/stack_signal.hpp"

namespace conclave {

namespace {

/// The most steps at one instant of simulated time.
constexpr std::uint64_t kStandstillStepsMax = std::uint64_t{1} << 19U;
/// A step that uses no CPU time may wait for an external program, so its limit is this many times as long.
constexpr double kBlockedFactor = 15;
/// An interrupt reports a step that has used this much CPU time.
constexpr double kInterruptedStepSeconds = 2;
/// How long a child has to write its stack.
constexpr double kStackGraceSeconds = 5;
constexpr int kNativeFramesMax = 16;

WatchedProcess* watched_self = nullptr;

int give_up_signal() {
  return interpreter_stack_signal() + 1;
}

/// A signal handler. The parent keeps only the end of a child's output, so the stacks go to shared memory.
[[noreturn]] void leave_with_stacks(int /*signal*/) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_NONBLOCK | O_CLOEXEC) != 0 || ::dup2(ends[1], STDERR_FILENO) < 0) ::_exit(EXIT_FAILURE);
  const auto keep = [&ends](WatchedProcess::StackText& stack) {
    std::ignore = ::read(ends[0], stack.data(), stack.size() - 1);
  };

  struct sigaction action {};
  ::sigaction(interpreter_stack_signal(), nullptr, &action);
  if (action.sa_handler != SIG_DFL) std::ignore = std::raise(interpreter_stack_signal());
  keep(watched_self->interpreter_stack);

  constexpr int kHandlerFrames = 2;
  std::array<void*, kNativeFramesMax> frames{};
  const int count = ::backtrace(frames.data(), kNativeFramesMax);
  ::backtrace_symbols_fd(&frames[kHandlerFrames], std::max(count - kHandlerFrames, 0), STDERR_FILENO);
  keep(watched_self->native_stack);
  ::_exit(EXIT_FAILURE);
}

/// Returns the process's user and system time, or 0 if it is unknown.
double cpu_seconds_of(pid_t process) {
  constexpr int kFieldsBeforeTimes = 11;  // after the name; see proc(5)
  std::string line;
  std::getline(std::ifstream(fmt::format("/proc/{}/stat", process)), line);
  std::istringstream fields(line.substr(line.rfind(')') + 1));
  for (int i = 0; i < kFieldsBeforeTimes; i++) fields >> line;
  double user_ticks = 0, system_ticks = 0;
  fields >> user_ticks >> system_ticks;
  return (user_ticks + system_ticks) / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

/// Returns the child's Python frames without Conclave's own, or else its native frames.
std::string stack_text(const WatchedProcess& process) {
  std::string frames;
  std::istringstream interpreted(process.interpreter_stack.data()), native(process.native_stack.data());
  for (std::string line; std::getline(interpreted, line);)
    if (line.starts_with("  File ") && line.find("/conclave/_") == std::string::npos &&
        line.find("<frozen ") == std::string::npos)
      frames += "\n      " + line;
  if (!frames.empty()) return "\n      = stack, innermost call first:" + frames;

  for (std::string line; std::getline(native, line);) frames += "\n        " + line;
  if (frames.empty()) return frames;
  return "\n      = stack, innermost call first (`addr2line -Cfe PROGRAM OFFSET` names a function):" + frames;
}

}  // namespace

void StepWatch::attach() const {
  watched_self = &*child_;
  StepBeacon::current = &watched_self->beacon;

  void* frame = nullptr;
  ::backtrace(&frame, 1);  // the first call loads a library, which a signal handler must not do
  struct sigaction action {};
  action.sa_handler = leave_with_stacks;
  ::sigaction(give_up_signal(), &action, nullptr);

  watched_self->id = ::getpid();
}

void StepWatch::begin_execution() {
  if (watched_self) watched_self->beacon.steps_at_instant = 0;
}

bool StepWatch::check_standstill() {
  if (!watched_self) return false;
  if (watched_self->beacon.steps_at_instant < kStandstillStepsMax) return watched_self->beacon.stands_still();
  watched_self->endless = true;
  ::_exit(EXIT_FAILURE);
}

void StepWatch::check(double now_s, double limit_s) {
  WatchedProcess& child = *child_;
  if (child.id == 0) return;
  if (signalled_s_) {
    if (now_s > *signalled_s_ + kStackGraceSeconds) ::kill(child.id, SIGKILL);
    return;
  }

  const double cpu_s = cpu_seconds_of(child.id);
  const std::uint64_t progress = child.beacon.progress;
  const bool advanced = progress != progress_;
  stalled_cpu_s_ = advanced ? 0 : stalled_cpu_s_ + cpu_s - cpu_s_;
  if (advanced || cpu_s > cpu_s_) last_ran_s_ = now_s;
  progress_ = progress;
  cpu_s_ = cpu_s;

  blocked_ = now_s - last_ran_s_ > kBlockedFactor * limit_s;
  if (!blocked_ && stalled_cpu_s_ < (interrupt_asked ? std::min(limit_s, kInterruptedStepSeconds) : limit_s)) return;
  child.endless = true;
  signalled_s_ = now_s;
  ::kill(child.id, give_up_signal());
}

bool StepWatch::has_moved_on() {
  const WatchedProcess& child = *child_;
  if (!progress_at_stop_) progress_at_stop_ = child.beacon.progress;
  return !child.endless && (interrupt_asked || child.beacon.progress != *progress_at_stop_);
}

std::optional<std::string> StepWatch::report(const Roster& roster) const {
  const WatchedProcess& child = *child_;
  if (!child.endless) return std::nullopt;

  const AgentId id = child.beacon.agent;
  const std::string step = index(id) < roster.size() ? fmt::format("the step of {} at {}", roster.name(id),
                                                                   rounded(child.beacon.time.load() - kStartOfRun))
                                                     : "the start";
  if (!signalled_s_) return fmt::format("simulated time stood still for {} steps, up to {}", kStandstillStepsMax, step);
  const std::string spent = blocked_ ? fmt::format("{:.0f} s of waiting", *signalled_s_ - last_ran_s_)
                                     : fmt::format("{:.0f} s of CPU time", stalled_cpu_s_);
  return fmt::format(
      "it did not get beyond {} in {}{}\n"
      "      = if the code is only slow, raise --step-seconds, or `explore.step_seconds` in a test",
      step, spent, stack_text(child));
}

}  // namespace conclave

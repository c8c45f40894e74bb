// Notices that an execution in a child process does not end, and fetches its stack.
//
// A step is judged by its CPU time, so a busy machine changes nothing. Steps that return but keep the execution at one
// instant are counted instead.
//
// `--seconds` waits until each running step has returned or reached its limit, whereas Ctrl-C does not. Python code
// that keeps reading a stream that has ended fails `no_exceptions` instead (_interpreter/_endless_reads.py).
#pragma once

#include <sys/types.h>

#include <array>
#include <atomic>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

#include "core/roster.hpp"
#include "simulator/engine/system/step_beacon.hpp"
#include "tools/explorer/shared_memory.hpp"

namespace conclave {

/// what() names the agent, and has its stack.
struct EndlessExecution : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline bool is_endless(const std::runtime_error& error) {
  return dynamic_cast<const EndlessExecution*>(&error) != nullptr;
}

/// The memory that a StepWatch shares with its child.
struct WatchedProcess {
  using StackText = std::array<char, std::size_t{1} << 14U>;  ///< ends with a zero
  StepBeacon beacon;
  std::atomic<pid_t> id = 0;
  std::atomic<bool> endless = false;
  StackText interpreter_stack{};
  StackText native_stack{};
};

/// Watches one child. Construct it before the fork.
class StepWatch {
 public:
  /// Call it in the child, before its first execution.
  void attach() const;
  /// Call it before each execution, in any process.
  static void begin_execution();
  /// Call it between steps, in any process. Returns true while simulated time stands still in a watched process; no
  /// other limit may then cut the execution short. Ends the process if that lasts for too many steps.
  static bool check_standstill();

  /// Call it several times per second until the child has been reaped. Ends the child once it has used `limit_s` of CPU
  /// time without progress, or has not run at all for much longer. After an interrupt the limit is short.
  void check(double now_s, double limit_s);
  /// True if the child has made progress since the first call of this function, and may thus be abandoned.
  bool has_moved_on();
  /// Requires that the child has ended. Returns nothing unless it was ended as endless.
  std::optional<std::string> report(const Roster& roster) const;

 private:
  SharedMemory<WatchedProcess> child_;
  std::optional<std::uint64_t> progress_;          ///< the child's progress at the last check
  std::optional<std::uint64_t> progress_at_stop_;  ///< see has_moved_on()
  double cpu_s_ = 0;                               ///< the child's CPU time at the last check
  double stalled_cpu_s_ = 0;                       ///< the child's CPU time since its last progress
  double last_ran_s_ = 0;
  std::optional<double> signalled_s_;
  bool blocked_ = false;
};

}  // namespace conclave

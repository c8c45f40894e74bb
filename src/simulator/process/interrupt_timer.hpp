// A wall-clock limit for the work of this process itself. Work in child processes has JobOptions::time_limit.
#pragma once

#include <chrono>
#include <ctime>

namespace conclave {

/// Interrupts the process when the limit has passed, as Ctrl-C would. If the process is still there ten seconds later,
/// a second interrupt kills it. Child processes do not inherit the timer.
class InterruptTimer {
 public:
  /// Calls hear_interrupts(). Throws std::system_error if the system has no timer left.
  explicit InterruptTimer(std::chrono::nanoseconds limit);
  InterruptTimer(const InterruptTimer&) = delete;
  InterruptTimer& operator=(const InterruptTimer&) = delete;
  ~InterruptTimer();

  bool has_expired() const { return std::chrono::steady_clock::now() >= deadline_; }

 private:
  std::chrono::steady_clock::time_point deadline_;
  timer_t timer_{};
};

}  // namespace conclave

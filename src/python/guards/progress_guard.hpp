// Stops an agent that keeps the run at one instant, for example with a timer of zero seconds that sets itself again.
#pragma once

#include <cstdint>

#include "core/clock.hpp"

namespace conclave::python {

class ProgressGuard {
 public:
  /// The most steps in a row that may be at most 1 ns apart, which is the shortest timer of the event loop.
  static constexpr std::uint32_t kStepsMax = 1u << 20;
  /// The limit at an instant at which another agent has reached kStepsMax, so that many agents fail in little time.
  static constexpr std::uint32_t kStepsMaxOfOthers = 1u << 10;

  /// Call it before each execution.
  static void reset();

  /// Sets Python's error indicator and throws Raised at the limit.
  void note_step(const View& view) {
    const Time now = true_time(view);
    steps_ = now - last_ > Duration(1) ? 0 : steps_ + 1;
    last_ = now;
    if (steps_ >= kStepsMaxOfOthers) check_limit();
  }

 private:
  void check_limit() const;

  Time last_ = kStartOfRun;
  std::uint32_t steps_ = 0;
};

}  // namespace conclave::python

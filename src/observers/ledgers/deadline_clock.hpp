// A bound that starts again after each interruption, because timers and backoff do. So that repeated restarts cannot
// postpone it for ever, it also ends once the uninterrupted periods add up to kBoundsMost bounds.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/assert.hpp"
#include "core/estimate.hpp"
#include "core/options/time_window.hpp"

namespace conclave {

class DeadlineClock {
 public:
  static constexpr std::uint64_t kBoundsMost = 3;

  DeadlineClock(Time start, Duration within) : running_since_(start), within_(within) {}

  /// Returns the deadline, which is kNever after an interruption without an end.
  Time due() const {
    if (running_since_ == kNever) return kNever;
    if (elapsed_ == Duration::zero()) return running_since_ + within_;
    return running_since_ + std::min(within_, repeated(within_, kBoundsMost) - elapsed_);
  }

  /// Takes the interruptions in the order of their starts. They may overlap. One that begins after due() has no effect.
  void interrupt(TimeWindow window) {
    CONCLAVE_ASSERT(window.from <= window.until);
    if (window.from > due()) return;
    if (window.from > running_since_) elapsed_ += window.from - running_since_;
    running_since_ = std::max(running_since_, window.until);
  }

  /// Takes a pause after which timers resume, and which therefore moves the bound by its length.
  void suspend(TimeWindow window) {
    if (window.from > due() || window.until <= running_since_) return;
    running_since_ += window.until - std::max(window.from, running_since_);
  }

 private:
  Time running_since_;
  Duration within_;
  Duration elapsed_{};  ///< The uninterrupted time before `running_since_`.
};

}  // namespace conclave

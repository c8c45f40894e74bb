// Tells early that a run will have more steps than it may log for its waits, so that it does not log them in vain.
//
// Each offer takes at least two steps. Beyond that, the steps in an early tenth of the period of offers show the pace.
// The answer depends only on simulated times, so it is the same whenever the executor asks.
#pragma once

#include <cstdint>

#include "core/checker.hpp"
#include "core/options/time_window.hpp"
#include "simulator/engine/steps/step_log.hpp"

namespace conclave {

class StepForecast {
 public:
  StepForecast(const RunFacts& facts, std::uint64_t steps_max);

  bool has_too_many_offers() const { return has_too_many_offers_; }
  /// True if the steps that are logged so far show too fast a pace. Further steps cannot make it false again.
  bool is_too_fast(const StepLog& log) const;
  /// Like is_too_fast(), but it counts only a few times in a run, and is false otherwise.
  bool looks_too_fast(Time now, const StepLog& log);

 private:
  bool has_too_many_offers_ = false;
  TimeWindow sample_{kNever, kNever};
  std::uint64_t sampled_steps_max_ = 0;
  Time next_look_ = kNever;
};

}  // namespace conclave

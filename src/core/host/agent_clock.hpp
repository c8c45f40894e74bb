// An agent's clocks as exact functions of true time. They have no state, so they continue across restarts.
//
// Each is piecewise linear. The clock layer translates the View and the timers with it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "core/options/time_window.hpp"
#include "core/units.hpp"

namespace conclave {

/// The constant error of a clock.
struct ClockError {
  std::int64_t drift_ppb = 0;  ///< the monotonic clock gains this many nanoseconds per true second
  Duration offset{};           ///< The offset of the wall clock.
};

/// What a clock fault does during its window.
struct ClockChange {
  TimeWindow window;
  Factor rate{Factor::kOne};  ///< multiplies the rate of the monotonic clock; 0 freezes it
  Duration step{};            ///< The step is added to the wall clock.
};

/// The monotonic clock reads 0 at the start of the run, and is piecewise linear, rounded down to nanoseconds.
class AgentClock {
 public:
  /// Rates of overlapping changes multiply up to this limit, which keeps every reading below kFarFuture.
  static constexpr std::uint64_t kRateMax = 100;

  /// Requires a drift above -10^9.
  AgentClock(ClockError error, std::span<const ClockChange> changes);

  Time monotonic(Time at) const;
  Time wall(Time at) const { return monotonic(at) + segment_at(at)->wall_offset; }
  /// The earliest true time from `from` on at which monotonic() is at least `local`; kNever if there is none.
  Time reaches(Time local, Time from) const;
  /// The first true time after `at` at which the wall clock steps.
  std::optional<Time> next_step(Time at) const;

 private:
  struct Segment {
    Time from;
    Time local;  ///< the monotonic clock at `from`
    std::int64_t rate_ppb;
    Duration wall_offset;
  };
  std::vector<Segment>::const_iterator segment_at(Time at) const;

  std::vector<Segment> segments_;  ///< ascending; the first begins at kStartOfRun
};

}  // namespace conclave

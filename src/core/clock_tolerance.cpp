#include "core/clock_tolerance.hpp"

#include <algorithm>

namespace conclave {

namespace {

__extension__ using ToleranceProduct = __int128;

constexpr ToleranceProduct kTrueRatePpm = 1'000'000;

Time bounded_reading(ToleranceProduct reading_ns) {
  const ToleranceProduct most = nanoseconds(kFarFuture);
  return Time(Duration(static_cast<std::int64_t>(std::clamp(reading_ns, -most, most))));
}

}  // namespace

ClockTolerance::ClockTolerance(const NetworkEstimate& estimate)
    : clocks_(estimate.perfect_clocks() ? nullptr : &estimate) {}

Time ClockTolerance::latest_wall(AgentId agent, Time reading, AgentId other) const {
  if (perfect()) return reading;

  const ClockBounds slow = of(agent), fast = of(other);
  const ToleranceProduct elapsed = ToleranceProduct{nanoseconds(reading)} + nanoseconds(slow.offset);
  const ToleranceProduct slow_rate = kTrueRatePpm - slow.drift_ppm, fast_rate = kTrueRatePpm + fast.drift_ppm;
  return bounded_reading((elapsed * fast_rate + slow_rate - 1) / slow_rate + nanoseconds(fast.offset));
}

Time ClockTolerance::earliest_monotonic(AgentId agent, Time reading, AgentId other) const {
  if (perfect()) return reading;
  return bounded_reading(nanoseconds(reading) * (kTrueRatePpm - of(other).drift_ppm) /
                         (kTrueRatePpm + of(agent).drift_ppm));
}

}  // namespace conclave

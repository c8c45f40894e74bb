// How far the rates of the clocks in a group can differ, for load-time rules about leases.
#pragma once

#include <cstdint>
#include <vector>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The largest share by which one agent's clock can be slower than another's at the same time. Requires valid faults.
double largest_clock_drift(const GroupSection& group, const Scenario& scenario);

/// The error of a clock, in the precision that a scenario can state.
struct ClockSetting {
  std::int64_t drift_ppm = 0;
  Duration offset{};
  bool operator==(const ClockSetting&) const = default;
};

struct SampledClock {
  AgentId agent{};
  ClockSetting error;
  ClockSetting bound;  ///< the largest error in either direction
};

/// Returns the clock of each agent whose group has a `clock`, in a run with this seed and without clock faults.
std::vector<SampledClock> sampled_clocks(const Scenario& scenario, std::uint64_t seed);

}  // namespace conclave

// How far the rates of the clocks in a group can differ, for load-time rules about leases.
#pragma once

#include "scenario/scenario.hpp"

namespace conclave {

/// The largest share by which one agent's clock can be slower than another's at the same time. Requires valid faults.
double largest_clock_drift(const GroupSection& group, const Scenario& scenario);

}  // namespace conclave

// Turns a sweep's `hold` into overrides, so that `conclave run --set` reproduces every run.
//
// A held point states all options of its reference's components, as a recorded scenario does. Stating only those that
// differ would not do, because some timers switch a mode or shift other timers when they are stated alone.
#pragma once

#include <string>
#include <string_view>

#include "tools/sweep/campaign.hpp"

namespace conclave {

/// Sets `plan.held` and `plan.warnings` if the sweep has `hold`. Builds each reference point in a child process, but
/// runs none. Returns the errors, if any.
std::string hold_options(Campaign& campaign);

/// False if `hold` leaves this option of a protocol or layer to each point (core/options/unheld_options.hpp).
bool may_hold(std::string_view component, std::string_view option);

}  // namespace conclave

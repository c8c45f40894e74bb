// Finds derived timers that cannot expire before the run ends.
#pragma once

#include <optional>
#include <string>

#include "core/value.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

/// A warning that names them, if there are any. `derived` is Run::resolved(). Most such timers do no harm, so the
/// warning is for runs that leave work undone.
std::optional<Advisory> long_timers_warning(const Scenario& scenario, const Value& derived);

}  // namespace conclave

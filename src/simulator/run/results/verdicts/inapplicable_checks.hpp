// A built-in protocol promises checks for features that a scenario may not use, such as stopping a job. Summaries leave
// such a check out. With a user's protocol or layer they name it, because the events that it needs may be missing.
// They also name the check of an ordering layer.
#pragma once

#include <string_view>

#include "core/value.hpp"

namespace conclave {

/// Requires a check without a single case, in a run that passed without warnings. Takes the resolved scenario.
bool could_not_apply(std::string_view check, const Value& resolved);

}  // namespace conclave

// What a run has simulated, in a few words for the top of its page.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "core/value.hpp"

namespace conclave {

/// An object with the number of `agents`, a line for each of the first `groups`, and the texts `network` and `faults`.
/// Takes the resolved scenario of any release.
nlohmann::ordered_json run_setup(const Value& resolved);

}  // namespace conclave

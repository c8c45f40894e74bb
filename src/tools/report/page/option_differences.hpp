// The options in which the resolved scenarios of two runs differ.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "core/value.hpp"

namespace conclave {

/// Lists each option as its `path` for `--set`, and its two `values`; one that is not set is null. The options of
/// protocols and layers come last and have `is_of_stack`, because a run derives many of them from the others.
nlohmann::ordered_json option_differences(const Value& a, const Value& b);

}  // namespace conclave

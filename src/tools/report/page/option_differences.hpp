// The options in which the resolved scenarios of two runs differ.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>

#include "core/value.hpp"

namespace conclave {

/// Lists each option as its `path` for `--set`, and its two `values`; one that is not set is null. They are ordered by
/// `rank`: first those that one of the `stated` documents has, and last the other options of protocols and layers,
/// because a run derives many of them.
nlohmann::ordered_json option_differences(const Value& a, const Value& b, std::span<const Value> stated);

}  // namespace conclave

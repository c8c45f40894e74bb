// The options in which the resolved scenarios of two runs differ.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <span>
#include <string>

#include "core/value.hpp"

namespace conclave {

/// Lists each option as its `path` for `--set`, and its two `values`; one that is not set is null. They are ordered by
/// `rank`: first those that one of the `stated` documents has, and last those that a run has `assumed` and the other
/// options of protocols and layers, because a run derives many of them. A result folder has no stated document.
nlohmann::ordered_json option_differences(const Value& a, const Value& b, std::span<const Value> stated,
                                          const std::set<std::string>& assumed);

}  // namespace conclave

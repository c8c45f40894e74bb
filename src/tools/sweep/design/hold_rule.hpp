// The key `hold` of a sweep file, which selects the reference point whose options each point takes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

struct Sweep;

struct HoldRule {
  std::string condition;
  Location at;
  std::vector<std::size_t> references;  ///< The number of each point's reference. A reference has its own number.
};

/// Requires the sweep's points. Returns nothing after reporting that a point has no reference, or several.
std::optional<HoldRule> read_hold(const Value& written, const Sweep& sweep, Diagnostics& diagnostics);

}  // namespace conclave

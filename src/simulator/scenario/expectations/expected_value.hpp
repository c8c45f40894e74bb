// One entry of `expect.values`: a path in the results (trace/results/result_path.hpp), and what must be there.
//
// A range includes its ends, and can lack one, as in `..3s`. A duration needs a result whose name has `_ns` or `_s`.
#pragma once

#include <limits>
#include <optional>
#include <string>

#include "core/diagnostics.hpp"
#include "core/options/quantity.hpp"
#include "core/value.hpp"

namespace conclave {

/// A range of results. Both ends are included, and have the unit of the path.
struct ExpectedRange {
  double low = -std::numeric_limits<double>::infinity();
  double high = std::numeric_limits<double>::infinity();
  Quantity::Kind kind = Quantity::Kind::number;  ///< the kind as it was written; `number` if it has no unit
};

/// A result that is a number must lie in the range. Any other one must equal `written`.
struct ExpectedValue {
  std::string path;
  std::string written;
  std::optional<ExpectedRange> range{};
  std::string share_of{};  ///< the path of the count by which the result is divided, if any
};

/// Reports a value that no result can match.
ExpectedValue read_expected_value(const Value::Entry& entry, Diagnostics& diagnostics);

}  // namespace conclave

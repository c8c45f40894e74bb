// The option `where`, which selects rows of a table: `where: { jailed: false, status: [active, exiting] }`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/params.hpp"

namespace conclave {

/// The row's cell under this title must be one of the values, in any letter case.
struct RowCondition {
  std::string title;
  std::vector<std::string> values;
};

/// A row must meet all conditions.
struct RowFilter : std::vector<RowCondition> {};

template <>
struct ParamType<RowFilter> {
  static std::string name() { return "map of titles to values"; }
  static std::string schema() { return R"({"type":"object"})"; }
  static std::optional<RowFilter> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const RowFilter& filter);
};

}  // namespace conclave

// One cell of a table of costs or qualities, whatever the table's layout.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "simulator/import/file_report.hpp"

namespace conclave {

/// Returns the cell as a number of an option, or `-` if it is missing or infinite. `number` converts it, and may throw
/// TableError. Any other cell gives an error at `at`, which is a place of `messages`.
std::string read_cost_cell(const std::string& cell, const std::function<std::string()>& number, Location at,
                           std::string_view option, const TableMessages& messages);

}  // namespace conclave

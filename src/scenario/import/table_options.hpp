// Converts a table to the value of an option: a list of maps (record_table.cpp) or rows of costs (cost_table.cpp).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/params.hpp"
#include "scenario/import/sheet.hpp"

namespace conclave {

/// Receives the problems of one table.
struct TableMessages {
  Diagnostics& diagnostics;
  std::vector<std::string>& warnings;
  std::uint32_t lines_before = 0;  ///< added to each line, so that OtherFiles can tell the files apart

  /// The column of a location is the number of the cell.
  Location place(const SheetRow& row, std::size_t column) const {
    return {lines_before + static_cast<std::uint32_t>(row.line), static_cast<std::uint32_t>(column + 1)};
  }
};

/// Returns a map for each row. Titles name the keys in any letter case and may give a unit: `Within (s)`. Rows above
/// the header, comments, and columns whose titles are not keys are ignored. Throws TableError.
Value read_record_table(std::string_view text, const ParamTable& keys, const TableMessages& messages);

/// Returns a text for each row, such as `52 - 40.5`, where `-` is a missing or infinite cost. A list of the column
/// titles comes first if the table has any. `rows` is the expected number of rows, or 0. Also reads the assignment
/// problems of the OR-Library: the size, then all costs in lines of any length. Throws TableError.
Value read_cost_table(std::string_view text, std::size_t rows, const TableMessages& messages);

}  // namespace conclave

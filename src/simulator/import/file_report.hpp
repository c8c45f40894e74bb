// What a reader says about one file: which column became what, its warnings and notes, and its errors.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "core/diagnostics.hpp"
#include "simulator/import/tables/sheet.hpp"

namespace conclave {

struct FileReport {
  struct Column {
    std::string title;  ///< the title, or the column's number from 1
    std::string read_as;
    std::string unit;  ///< the unit of its plain numbers
  };
  std::vector<Column> columns;
  std::vector<std::string> warnings;
  std::vector<std::string> notes;
  std::vector<std::string> unused{};             ///< the titles of all other columns
  std::size_t taken = 0;                         ///< the number of rows that were read
  std::map<std::string, std::size_t> skipped{};  ///< the number of skipped rows for each reason

  /// Takes the rows and skips the remarks, which are comments and captions. Notes those that have the shape of a row.
  /// They stay comments, because users disable rows in that way.
  void count_rows(std::span<const SheetRow> rows, std::span<const SheetRow> remarks, char separator);
  void skip(std::size_t rows, const std::string& reason) { skipped[reason] += rows; }
  /// Skips rows that have counted as taken.
  void drop(std::size_t rows, const std::string& reason) {
    taken -= rows;
    skip(rows, reason);
  }
};

/// The first few names in backticks.
std::string listed_names(const std::vector<std::string>& names, std::size_t most = 8);

/// Returns the location of a cell, whose column is the cell's number from 1.
inline Location cell_place(const SheetRow& row, std::size_t column) {
  return {static_cast<std::uint32_t>(row.line), static_cast<std::uint32_t>(column + 1)};
}

/// A problem at one place of a file. what() has the place, the problem and the hint.
struct CellError : TableError {
  CellError(Location place, std::string found, std::string advice = {});
  Location at;
  std::string problem, hint;
};

/// The error for a row with more cells than the `reference`, which is "header" or "first row".
CellError surplus_cells(const SheetRow& row, std::size_t width, std::string_view reference);

/// Receives the problems of one table.
struct TableMessages {
  Diagnostics& diagnostics;
  FileReport& report;
  std::uint32_t lines_before = 0;  ///< added to each line, so that OtherFiles can tell the files apart

  Location place(Location in_file) const { return {lines_before + in_file.line, in_file.column}; }
  Location place(const SheetRow& row, std::size_t column) const { return place(cell_place(row, column)); }
  void error(const CellError& found) const { diagnostics.error(place(found.at), found.problem, found.hint); }
};

/// The result of `read`, or an empty one after a CellError, which becomes a diagnostic.
template <class Read>
auto reporting_position(const TableMessages& messages, const Read& read) -> decltype(read()) {
  try {
    return read();
  } catch (const CellError& error) {
    messages.error(error);
    return {};
  }
}

}  // namespace conclave

// The rows of a table below their titles, whatever the format of the file: text with separators (table_layout.cpp), or
// JSON records (record_rows.hpp), which spans and graph attributes become too.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/value.hpp"
#include "scenario/import/column.hpp"
#include "scenario/import/file_report.hpp"

namespace conclave {

struct TableRows {
  enum class Format : std::uint8_t { sheet, records, spans };
  /// A member of records that stands for no declared column.
  struct Other {
    std::string title;
    std::string first_cell;
    Location at;
  };

  Format format = Format::sheet;
  char separator = ',';
  std::vector<SheetRow> captions{};  ///< comments, and the rows above the header
  SheetRow header{};                 ///< has no cells if the columns have no titles
  SheetRow units{};                  ///< has no cells if there is no row of units
  std::vector<SheetRow> rows{};

  // Only of records and spans.
  std::vector<Location> title_places{};         ///< where each title first occurs
  std::vector<Location> row_places{};           ///< where each row begins
  std::vector<std::vector<Location>> places{};  ///< [row][cell]; the line is 0 if the record lacks the member
  std::vector<Other> others{};

  bool is_sheet() const { return format == Format::sheet; }
  /// Whether one of the titles stands for the column.
  bool has(const Column& column) const;
};

/// Takes decoded text. Throws TableError.
TableRows read_rows(std::string_view text, std::span<const Column> columns, FileReport& report);

/// The header is the row that names most columns. If none does, it is the row above the first one with data, if any.
/// Throws TableError if the sheet is empty.
TableRows find_layout(Sheet sheet, std::span<const Column> columns);

/// Whether the row has a number, a quantity or a timestamp.
bool holds_data(const SheetRow& row);

}  // namespace conclave

// The rows of a table below their titles, whatever the format of the file: text with separators (table_layout.cpp), or
// JSON records (record_rows.hpp), which spans and graph attributes become too.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/options/row_filter.hpp"
#include "core/value.hpp"
#include "simulator/import/file_report.hpp"
#include "simulator/import/tables/column.hpp"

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
  bool log = false;                  ///< the file's format defines the header, and a row is one request
  std::vector<SheetRow> captions{};  ///< comments, and the rows above the header
  SheetRow header{};                 ///< has no cells if the columns have no titles
  SheetRow units{};                  ///< has no cells if there is no row of units
  std::vector<SheetRow> rows{};

  // Only records and spans have the following members.
  std::vector<Location> title_places{};         ///< where each title first occurs
  std::vector<Location> row_places{};           ///< where each row begins
  std::vector<std::vector<Location>> places{};  ///< [row][cell]; the line is 0 if the record lacks the member
  std::vector<Other> others{};

  bool is_sheet() const { return format == Format::sheet; }
  /// Whether one of the titles stands for the column.
  bool has(const Column& column) const;
  void remove(const std::vector<bool>& removed);
};

/// Leaves one row for each thing that a file describes in several.
using RowGrouping = void (*)(TableRows& rows, std::span<const Column> columns, FileReport& report);

/// Both functions take decoded text. read_rows() groups the rows before it applies `where`, and throws TableError.
bool holds_json(std::string_view text);
TableRows read_rows(std::string_view text, std::vector<Column> columns, FileReport& report, const RowFilter& where = {},
                    RowGrouping group = nullptr);
/// Applies `where` to rows that the report has counted. Throws TableError.
void keep_matching(TableRows& rows, const RowFilter& where, FileReport& report);

}  // namespace conclave

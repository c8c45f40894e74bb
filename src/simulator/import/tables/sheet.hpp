// The first stage of the table reader: splits text with separators, or an access log, into rows of cells.
#pragma once

#include <cstddef>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/import/tables/cell_text.hpp"

namespace conclave {

/// Limits of a table. Empty cells and lines count.
inline constexpr std::size_t kSheetCellsMax = 16'000'000;
inline constexpr std::size_t kSheetLinesMax = 16'000'000;

struct SheetRow {
  std::size_t line = 0;  ///< the line in the file, from 1
  std::vector<std::string> cells;

  /// Returns a cell, or the empty string if the row is shorter.
  const std::string& cell(std::size_t column) const;
  /// Returns a header's cell, or its number from 1 if it is empty.
  std::string title(std::size_t column) const {
    return cell(column).empty() ? std::to_string(column + 1) : cell(column);
  }
  /// Number of cells that are not empty.
  std::size_t filled() const;
  /// Number of cells up to the last one that is not empty.
  std::size_t width() const;
  /// Whether the row begins with `#`. A spreadsheet error such as `#N/A` is not a comment.
  bool is_comment() const;
};

struct Sheet {
  char separator = ',';        ///< a space stands for any run of spaces
  std::vector<SheetRow> rows;  ///< empty rows are omitted
  bool log = false;            ///< the file's format defines the header, and a row is one request
};

/// A comment row without its `#`. `numpy.savetxt` writes its header as one.
SheetRow uncommented(SheetRow row, char separator);

/// Whether the cell, or one of the row, is a number, a quantity or a timestamp.
bool is_datum(const std::string& cell);
bool holds_data(const SheetRow& row);

/// A table that cannot be read. The message begins with the line, if there is one.
struct TableError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The text of a table's file, unpacked and in TextForm::composed. Throws TableError if it is not UTF-8.
std::string decoded_text(std::string_view text);

/// How well a row names the columns that a reader wants; 0 if it names none.
using HeaderScore = std::function<std::size_t(const SheetRow&)>;

/// Splits a text into trimmed cells. Unless the `separator` is given, it is the one under which a header names the
/// wanted columns and the rows have its width, or else the one that most lines have. Throws TableError for invalid
/// UTF-8, an unclosed quote or an exceeded limit.
Sheet read_sheet(std::string_view text, const HeaderScore& score = {}, char separator = 0);

/// Removes the first line from the text, and returns it without its end.
std::string_view take_line(std::string_view& text);

}  // namespace conclave

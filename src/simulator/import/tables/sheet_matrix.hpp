// Finds the layout of a table of numbers: its header, its row labels and the columns that hold values. Tables of costs
// and of round-trip times share these rules.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "simulator/import/file_report.hpp"

namespace conclave {

/// Facts from outside the table that resolve ambiguous layouts.
struct MatrixShape {
  bool square = false;   ///< rows and columns stand for the same things, and values may have units of time
  std::size_t rows = 0;  ///< the expected number of data rows; 0 if unknown
  /// The user's title or number of the column of row labels, or kNoColumn. It replaces the guesses about labels.
  std::optional<std::string> labels{};
};

struct SheetMatrix {
  std::vector<SheetRow> preamble;  ///< titles and comments above the table
  std::vector<SheetRow> notes;     ///< titles and comments within and below the table
  SheetRow header;                 ///< aligned with the rows; has no cells if the table has no header
  std::vector<SheetRow> rows;
  std::optional<std::size_t> label_column;
  std::vector<std::size_t> columns;  ///< the columns that hold values, in ascending order

  bool has_header() const { return !header.cells.empty(); }
};

/// The result has no rows if the sheet has no data. Adds a warning wherever the layout is a guess. Throws
/// TableError if it lacks the declared column of labels.
SheetMatrix read_matrix(Sheet sheet, const MatrixShape& shape, FileReport& report);

/// Whether a title announces identifiers rather than values.
bool is_label_title(const std::string& title);

/// Whether a title declares identifiers in any column and of any form. Other label titles can also name a task.
bool is_id_title(const std::string& title);

/// Whether the texts are 0, 1, 2, ... or 1, 2, 3, ..., as the default labels of pandas and R are.
bool counts_up(const std::vector<std::string>& labels);

}  // namespace conclave

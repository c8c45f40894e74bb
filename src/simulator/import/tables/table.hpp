// A table with declared columns. It decides which title stands for which column and in which unit, checks the widths of
// the rows, converts the cells, and reports what it has read and what it has not.
//
//   const TableRows rows = read_rows(text, columns, report);
//   Table table(rows, columns, report);
//   for (std::size_t row = 0; row < table.size(); row++) use(table.quantity(table.cell(row, kLatency)));
//   table.report_columns();
//
// All formats become TableRows, because a rule that only some readers know gives a wrong result in the others. A column
// counts as read when a reader takes a cell from it, so the report cannot differ from what happened. An unread column
// gets a note for the kind of its values, because no list of titles knows what matters to a study. Requiring an option
// for every column would be exact, but few files would load as they are. A library for data frames would not know
// units, captions or the positions of errors.
//
// Matrices and edge lists may have no titles, so they find their header by their shape (sheet_matrix.hpp and
// graphs/edge_rows.cpp). The shared search would take the first row of `a,b` / `b,c` for a header, and miss the header
// `,0,1,2`.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "simulator/import/tables/column_unit.hpp"
#include "simulator/import/tables/table_rows.hpp"
#include "simulator/import/tables/time_column.hpp"

namespace conclave {

struct TableRules {
  /// The treatment of a row with text beyond the last title. A number there is always an error.
  enum class SurplusText : std::uint8_t { note, warn, reject };
  SurplusText surplus = SurplusText::note;
  bool any_column_shows_mark = false;  ///< The unread columns are measurements too, so their decimal marks count.
  /// Titles, or the ends of paths, that repeat what other columns say. They get no note.
  std::span<const std::string_view> redundant{};
};

/// Columns are addressed by their position among the declared ones. The functions throw CellError.
class Table {
 public:
  /// A title that stands for a declared column.
  struct Source {
    std::size_t index = 0;  ///< the position of its cells in the rows
    ColumnMatch match;      ///< the match, with the unit of the title or of the row of units
    std::string title;      ///< the title, or the column's number if it has none
    Location at;
    bool read = false;
    bool unit_assumed = false;           ///< a number has taken the column's default unit
    std::string unit_used{};             ///< the unit in which plain numbers were read
    std::optional<ResolvedUnit> unit{};  ///< resolved when the first plain number needs it
  };
  struct Cell {
    const std::string* text = nullptr;  ///< null if the table lacks the column, or the record the member
    Location at{};
    Source* source = nullptr;
    /// True if the cell exists and does not mark a missing value.
    bool has_value() const;
  };
  struct Instants {
    std::vector<std::optional<WideCount>> times;  ///< the time of each row in nanoseconds
    bool absolute = false;                        ///< they count from an origin outside the table, such as 1970
  };

  /// Borrows the rows, the columns and the report. It also throws TableError for a row of totals.
  Table(const TableRows& rows, std::span<const Column> columns, FileReport& report, TableRules rules = {});

  std::size_t size() const { return rows_.rows.size(); }
  TableRows::Format format() const { return rows_.format; }
  const Column& column(std::size_t column) const { return columns_[column]; }
  /// The best title for the column; null if there is none.
  const Source* find(std::size_t column) const;
  /// Throws if the column has no title. The error gives the file's titles and the option to write, which also names the
  /// missing columns of `also`.
  void require(std::size_t column, std::span<const std::size_t> also = {}) const;
  /// Where the row begins.
  Location place(std::size_t row) const;
  /// The error for a row without a value in the column. `subject` is what a row stands for: "the call".
  CellError missing(std::size_t row, std::size_t column, std::string_view subject);

  /// Returns a cell, and throws if two titles of equal rank can be meant. The column then counts as read, until
  /// forget().
  Cell cell(std::size_t row, std::size_t column);
  void forget(std::size_t column);

  // The first three of these functions require a cell with a text.
  /// Returns the cell in the notation of core/units.hpp. A text that is no such quantity is returned for its parser to
  /// report.
  std::string quantity(const Cell& cell);
  /// A whole number of these `things`, up to `most`.
  std::uint32_t count(const Cell& cell, std::string_view things, std::uint32_t most);
  /// Returns the cell in nanoseconds or bytes.
  WideCount scaled(const Cell& cell);
  /// A whole column of points in time. Times of day are joined with the dates in the column `dates`.
  Instants instants(std::size_t column, std::optional<std::size_t> dates = std::nullopt);

  /// The titles that are not read, in the order of the file.
  std::vector<TableRows::Other> unread() const;
  /// A part of an error that lists them, or says that the columns have only numbers.
  std::string other_titles() const;
  /// Reports each column as read or unused. Notes unused ones that begin with a number, a time or a truth value, with
  /// the `advice`, and titles that nearly name a column.
  void report_columns(std::string_view advice = {});

 private:
  struct NearTitle {
    std::string found, expected;
    Location at;
  };

  void bind_titles();
  void check_numbers();
  void check_widths();
  const char* noun() const;
  std::string expected_titles(std::size_t column) const;
  std::optional<NearTitle> near(std::size_t column) const;
  CellError two_titles(const Source& first, const Source& second, Location at) const;
  CellError lacks_unit(const Cell& cell) const;
  /// Returns the unit of plain numbers, for a kind with known units.
  const ResolvedUnit& unit_of(Source& source);
  /// Returns that unit in nanoseconds or bytes, if there is one.
  std::optional<std::uint64_t> unit_size(Source& source);
  TimeColumn time_reader(Source& source);
  void learn_dates_of_all_columns();

  const TableRows& rows_;
  const std::span<const Column> columns_;
  FileReport& report_;
  const TableRules rules_;
  SheetNumbers numbers_;
  DateOrder dates_;                           ///< shared by all columns, because a start is subtracted from an end
  std::vector<std::vector<Source>> sources_;  ///< the titles of each column, in descending order of rank
};

}  // namespace conclave

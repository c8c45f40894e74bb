// Reads the numbers of one table. 1234.5 may be written `1 234,5`, `1.234,50`, `1,234.50` or `1.2345e3`. The decimal
// mark of a number such as `1.234` is inferred from the unambiguous numbers in the same table.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "simulator/import/file_report.hpp"
#include "simulator/import/tables/sheet.hpp"
#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/import/tables/sheet_units.hpp"

namespace conclave {

class SheetNumbers {
 public:
  /// Borrows `report`. Each kind of warning or note is added once.
  SheetNumbers(char separator, FileReport& report) : separator_(separator), report_(report) {}

  /// Learns the decimal mark from a cell. Call it for all numeric cells before the first call of quantity().
  void learn(const std::string& cell, std::size_t line);

  /// The cell in the notation of core/units.hpp, rounded if necessary. `title_unit` may have a factor, and applies if
  /// the cell has no unit. A cell that is not such a quantity is returned for the option's parser to report. Throws
  /// TableError, without a position, for an ambiguous, infinite or oversized number, an unknown `title_unit` and a
  /// spreadsheet error.
  std::string quantity(const std::string& cell, std::size_t line, QuantityKind kind, const std::string& title_unit);

  /// Throws TableError if the first or last row holds the sums of these columns, and is labelled as a total or alone
  /// has no label. With any other label it gets a note.
  void check_totals(std::span<const SheetRow> rows, std::span<const std::size_t> columns,
                    std::vector<std::string>& notes) const;

 private:
  /// Returns `.` or `,`, or 0 if the table does not show the decimal mark.
  char decimal_mark(const WrittenNumber& number) const;
  void note_unusual_mark(const WrittenNumber& number, const std::string& cell, std::size_t line);
  double approximate(const std::string& cell) const;
  void warn(std::string_view topic, std::size_t line, const std::string& message);
  void note(std::string_view topic, std::size_t line, const std::string& message);

  char separator_;
  FileReport& report_;
  std::set<std::string_view> reported_;
  std::string with_point_, with_comma_;  ///< the first unambiguous number with each decimal mark
};

}  // namespace conclave

// Reads the points in time of one column. Its unit, the order of day and month and its origin follow from all cells.
//
// These times are ambiguous, and so are errors:
//
//   - Several dates such as `03/04/2024` or `17/06/09`, if more than one order of day, month and year fits all dates of
//     the table.
//   - In job logs and tracks, numbers without a unit that may be a spreadsheet's dates: all between 30,000 and 60,000,
//     within 10%, and some with fractions. `(days)` in the title reads them.
//   - Dates without a year (`Mar 4 10:00:01`) that span the end of February or of a year.
//   - A zone in only some rows.
//   - Successive times of day that are more than 12 hours apart.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "simulator/import/tables/date_order.hpp"
#include "simulator/import/tables/sheet_numbers.hpp"
#include "simulator/import/tables/timestamp.hpp"

namespace conclave {

/// Nanoseconds. 64 bits do not hold every date.
__extension__ using WideCount = __int128;

/// The number in a cell times its unit, rounded to a whole count of nanoseconds or bytes. `unit` applies if the cell
/// has none. Returns nothing if neither has one. Throws TableError, without a position, for a bad cell.
std::optional<WideCount> scaled_cell(const std::string& cell, std::size_t line, QuantityKind kind,
                                     std::optional<std::uint64_t> unit, SheetNumbers& numbers);

/// The whole nanoseconds or bytes in a unit as people spell it, with its factor; nothing if it is no unit of this kind,
/// or out of range.
std::optional<std::uint64_t> unit_value(QuantityKind kind, std::string_view written);

class TimeColumn {
 public:
  /// Units are the nanoseconds of the number 1. Without `unit`, numbers are Unix times or else have the unit
  /// `fallback`. Borrows `numbers` and `dates`.
  TimeColumn(std::optional<std::uint64_t> unit, std::optional<std::uint64_t> fallback, SheetNumbers& numbers,
             DateOrder& dates)
      : unit_(unit), fallback_(fallback), numbers_(numbers), dates_(dates) {}

  /// Learns the form of the column from a cell. Call it for all cells before the first call of read().
  void learn(const std::string& cell, std::size_t line);
  /// Whether a cell had a date whose order only other dates can show.
  bool has_ambiguous_dates() const { return has_ambiguous_dates_; }
  /// Returns a cell's time, or nothing for a number without a unit. Call it in the order of the rows. Throws
  /// TableError, without a position.
  std::optional<WideCount> read(const std::string& cell, std::size_t line);
  /// Returns the unit of Unix times, or the fallback, if a number has needed it.
  std::optional<std::uint64_t> inferred_unit() const {
    return unix_unit_ ? unix_unit_ : form_ ? fallback_ : std::nullopt;
  }
  /// Whether the values count from an origin outside the recording, such as 1970 or midnight.
  bool absolute(WideCount earliest) const;

 private:
  enum class Form { number, elapsed, time_of_day, local_date, zoned_date };

  std::optional<WideCount> read_number(const std::string& cell, std::size_t line);
  /// Throws if the distance of a date without a year from the others depends on the year.
  void check_without_year(std::int64_t day, const std::string& cell);

  std::optional<std::uint64_t> unit_, fallback_;
  SheetNumbers& numbers_;
  DateOrder& dates_;
  std::optional<Form> form_;
  std::string first_cell_;
  std::optional<WideCount> previous_;
  std::optional<std::uint64_t> unix_unit_;
  std::optional<bool> after_february_;  ///< whether the dates without a year are after February
  bool has_ambiguous_dates_ = false;
};

}  // namespace conclave

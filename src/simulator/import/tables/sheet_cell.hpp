// The syntax of a single table cell: numbers, missing values, and titles with units.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace conclave {

/// A number as it is written. Its value may depend on the rest of the table (sheet_numbers.hpp).
struct WrittenNumber {
  enum class Mark {
    none,      ///< no points and no commas
    point,     ///< `1.5`, `1,234.5` or `1,234,567`: the decimal mark is a point
    comma,     ///< `1,5`, `1.234,5` or `1.234.567`
    ambiguous  ///< `1.234` or `1,234`
  };
  bool negative = false;
  std::string mantissa;  ///< digits, points and commas
  int exponent = 0;
  Mark mark = Mark::none;
  std::string suffix;  ///< the rest of the cell, such as a unit
};

/// The number at the start of a cell, if there is one.
std::optional<WrittenNumber> scan_number(std::string_view cell);

bool is_one_of(std::string_view cell, std::initializer_list<std::string_view> words);
/// Whether the cell is a number without a suffix.
bool is_number(std::string_view cell);
/// Whether the cell holds only digits.
bool is_whole_number(std::string_view cell);
/// Whether the cell is empty or marks a missing value: `-`, `x`, `n/a`, `NaN`.
bool is_missing(std::string_view cell);
/// Whether the cell is positive infinity: `inf`, `Infinity`, `∞`.
bool is_infinite(std::string_view cell);
/// Whether the cell is the result of a failed formula: `#N/A`, `#DIV/0!`.
bool is_spreadsheet_error(std::string_view cell);
/// Whether the text is a common currency sign or code: `€`, `USD`.
bool is_currency(std::string_view text);
/// Whether the cell is a number with a currency: `7,00 €`, `$12`.
bool is_currency_amount(std::string_view cell);
/// Whether the cell is a duration as pandas writes it: `0 days 00:00:00.020500`.
bool is_timedelta(std::string_view cell);

struct ColumnTitle {
  std::string name;
  std::string unit;  ///< empty if the title has no brackets
};

/// Splits `Within (min)`, `Within [min]` or `Within {min}` at its last opening bracket.
ColumnTitle split_title(std::string_view title);

/// Returns the unit in a cell of a row of units below the header, without brackets. It is empty if there is none.
std::string unit_in_cell(const std::string& cell);
/// Whether the cell can be the label of such a row.
bool is_units_label(std::string_view cell);

}  // namespace conclave

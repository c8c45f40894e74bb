#include "simulator/import/tables/sheet_numbers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/column_unit.hpp"

namespace conclave {

namespace {

std::string multiplied_digits(std::string digits, std::uint64_t factor) {
  __extension__ unsigned __int128 carry = 0;
  for (auto digit = digits.rbegin(); digit != digits.rend(); ++digit) {
    carry += static_cast<decltype(carry)>(*digit - '0') * factor;
    *digit = static_cast<char>('0' + carry % 10);
    carry /= 10;
  }
  return std::to_string(static_cast<std::uint64_t>(carry)) + digits;
}

/// Returns the number times the factor of the unit.
DecimalNumber magnitude_of(const WrittenNumber& number, char decimal_mark, const ScaledUnit& unit = {}) {
  std::string digits;
  long exponent = number.exponent;
  bool decimals = false;
  for (const char c : number.mantissa) {
    decimals = decimals || c == decimal_mark;
    if (!is_digit(c)) continue;
    digits += c;
    exponent -= decimals;
  }
  if (unit.digits != 1) digits = multiplied_digits(std::move(digits), unit.digits);
  return {std::move(digits), exponent + unit.exponent};
}

TableError ambiguous_number(const WrittenNumber& number, const std::string& cell) {
  const char written = number.mantissa[number.mantissa.find_first_of(".,")];
  return TableError(fmt::format(
      "`{0}` is ambiguous: it can mean {1} or {2}; write `{3}{4}0` or `{3}0`, which decides for the whole table", cell,
      magnitude_of(number, '\0').text(), magnitude_of(number, written).text(), number.mantissa,
      written == '.' ? ',' : '.'));
}

/// The decimal mark of the programs that write this separator. It is 0 for a tab, which is common with both marks.
char usual_decimal_mark(char separator) {
  if (separator == ';') return ',';
  return separator == ',' || separator == ' ' || separator == '|' ? '.' : '\0';
}

bool is_totals_label(const std::string& cell) {
  std::string label = folded(cell);
  if (label.ends_with(':')) label.pop_back();
  return label == "total" || label == "totals" || label == "grand total" || label == "sum";
}

}  // namespace

void SheetNumbers::learn(const std::string& cell, std::size_t line) {
  const std::optional<WrittenNumber> number = scan_number(cell);
  if (!number || (number->mark != WrittenNumber::Mark::point && number->mark != WrittenNumber::Mark::comma)) return;

  std::string& example = number->mark == WrittenNumber::Mark::point ? with_point_ : with_comma_;
  if (!example.empty()) return;
  example = cell;
  if (!with_point_.empty() && !with_comma_.empty())
    warn("mixed", line,
         fmt::format("the table mixes decimal points (`{}`) and commas (`{}`)", with_point_, with_comma_));
}

char SheetNumbers::decimal_mark(const WrittenNumber& number) const {
  if (number.mark != WrittenNumber::Mark::ambiguous) return number.mark == WrittenNumber::Mark::comma ? ',' : '.';
  if (with_point_.empty() != with_comma_.empty()) return with_point_.empty() ? ',' : '.';
  const bool has_point = number.mantissa.find('.') != std::string::npos;
  return has_point && with_comma_.empty() && usual_decimal_mark(separator_) == '.' ? '.' : '\0';
}

/// The cell that shows the mark may be no number at all, such as the item `1.1` or the list `1,2`. That is plausible if
/// it contradicts the separator. Some countries do write such tables, so this is not a warning.
void SheetNumbers::note_unusual_mark(const WrittenNumber& number, const std::string& cell, std::size_t line) {
  if (number.mark != WrittenNumber::Mark::ambiguous) return;
  const char mark = decimal_mark(number), usual = usual_decimal_mark(separator_);
  if (mark == 0 || usual == 0 || mark == usual) return;

  note("unusual mark", line,
       fmt::format("`{}` is read as {} and not as {}, because the table also has `{}`", cell,
                   magnitude_of(number, mark).text(), magnitude_of(number, usual).text(),
                   mark == '.' ? with_point_ : with_comma_));
}

std::string SheetNumbers::quantity(const std::string& cell, std::size_t line, QuantityKind kind,
                                   const std::string& title_unit) {
  const bool strict = kind != QuantityKind::other && kind != QuantityKind::amount;
  if (is_spreadsheet_error(cell)) throw TableError(fmt::format("`{}` is the error of a spreadsheet formula", cell));
  if (strict && is_currency_amount(cell))
    throw TableError(fmt::format("`{}` has a currency; format the cells as plain numbers", cell));
  if (strict && is_timedelta(cell))
    throw TableError(fmt::format(
        "`{}` is a pandas timedelta; save numbers instead: dividing by `pandas.Timedelta('1ms')` gives milliseconds",
        cell));
  if (strict && is_infinite(cell))
    throw TableError(
        fmt::format("`{}` is infinite; write a finite value, or leave the cell empty for the default", cell));

  std::optional<WrittenNumber> number = scan_number(cell);
  // A spreadsheet saves the number 0.9 as `90%` if its cell has that format.
  if (number && kind == QuantityKind::number && number->suffix == "%") {
    number->suffix.clear();
    number->exponent -= 2;
  } else if (number && kind == QuantityKind::number && number->suffix.empty() && title_unit == "%") {
    // Scenarios may count on a scale of 0 to 100 in all their tables and limits, so the value stays.
    note("percent title", line,
         fmt::format("`{0}` is not divided by 100, although its title has `%`; write `{0}%` if that is meant, and "
                     "otherwise remove `%` from the title",
                     cell));
  }

  const bool plain = kind == QuantityKind::number || kind == QuantityKind::integer;
  if (!number || (plain && !number->suffix.empty())) return cell;

  const bool may_be_money = plain || kind == QuantityKind::amount;
  std::optional<ScaledUnit> written = ScaledUnit{number->suffix};
  if (number->suffix.empty() && !title_unit.empty() && may_be_money) {
    written = unit_of_plain_numbers(title_unit);
    written->name.clear();  // Such numbers have no unit in a run, so only the factor counts.
  } else if (number->suffix.empty() && !title_unit.empty()) {
    written = parse_scaled_unit(kind, title_unit);
  }
  if (!written) throw TableError(fmt::format("the title has the unknown unit `{}`", title_unit));

  note_unusual_mark(*number, cell, line);
  const char mark = decimal_mark(*number);
  if (mark == 0) throw ambiguous_number(*number, cell);
  const DecimalNumber value = magnitude_of(*number, mark, *written);
  const std::string sign = number->negative && !value.is_zero() ? "-" : "";
  const std::optional<std::string> unit = plain ? std::string() : standard_unit(kind, written->name);
  if (!unit) return sign + value.text() + written->name;

  const std::optional<std::string> text = value.rounded_text(kind, *unit);
  if (!text) throw TableError(fmt::format("`{}` is too large", cell));
  if (value.is_zero() || text->find_first_of("123456789") != std::string::npos) return sign + *text;
  warn("zero", line, fmt::format("`{}` is too small to represent and is rounded to 0", cell));
  return *text;
}

double SheetNumbers::approximate(const std::string& cell) const {
  const std::optional<WrittenNumber> number = scan_number(cell);
  if (!number) return 0;
  const std::string text = magnitude_of(*number, decimal_mark(*number)).text();
  double value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return number->negative ? -value : value;
}

void SheetNumbers::check_totals(std::span<const SheetRow> rows, std::span<const std::size_t> columns,
                                std::vector<std::string>& notes) const {
  constexpr std::size_t kRowsMin = 3;
  constexpr double kTolerance = 1e-3;  // spreadsheets save the rounded values that they display
  if (rows.size() < kRowsMin) return;

  for (const bool last : {true, false}) {
    const SheetRow& total = last ? rows.back() : rows.front();
    const std::span<const SheetRow> others = rows.subspan(last ? 0 : 1, rows.size() - 1);
    const auto is_sum = [&](std::size_t column) {
      const double stated = approximate(total.cell(column));
      double sum = 0;
      for (std::size_t i = 0; i < others.size() && std::abs(sum) < 2 * std::abs(stated); i++)
        sum += approximate(others[i].cell(column));
      return std::abs(stated - sum) < kTolerance * std::abs(sum);
    };

    const auto label = std::ranges::find_if(total.cells, is_totals_label);
    const bool labelled = label != total.cells.end();
    bool sums = !columns.empty() && (labelled || rows.size() > kRowsMin) && std::ranges::all_of(columns, is_sum);
    for (std::size_t i = 0; labelled && last && i < std::min(total.cells.size(), kSheetCellsMax / rows.size()); i++)
      sums = sums || is_sum(i);
    if (labelled && !sums)
      notes.push_back(fmt::format(
          "line {}: the row `{}` is read as data, because it is not the sum of the others; delete it if it is a total",
          total.line, *label));
    if (!sums) continue;

    const auto is_named = [](const SheetRow& row) {  // pandas calls its margins `All`
      return std::ranges::any_of(
          row.cells, [](const std::string& cell) { return !cell.empty() && cell != "All" && !scan_number(cell); });
    };
    const std::string found = fmt::format("line {}: the row{} holds the sums of the rows {} it", total.line,
                                          labelled ? " `" + *label + "`" : "", last ? "above" : "below");
    const bool unnamed = !is_named(total) && std::ranges::all_of(others, is_named);
    if (labelled || (last && unnamed)) throw TableError(found + "; delete it, or begin it with `#`");
    if (last || unnamed) notes.push_back(found + ", and is read as data; delete it if it is a total");
  }
}

void SheetNumbers::warn(std::string_view topic, std::size_t line, const std::string& message) {
  if (reported_.insert(topic).second) report_.warnings.push_back(fmt::format("line {}: {}", line, message));
}

void SheetNumbers::note(std::string_view topic, std::size_t line, const std::string& message) {
  if (reported_.insert(topic).second) report_.notes.push_back(fmt::format("line {}: {}", line, message));
}

}  // namespace conclave

#include "simulator/import/tables/sheet_cell.hpp"

#include <algorithm>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/sheet.hpp"

namespace conclave {

namespace {

std::size_t leading_digits(std::string_view text) {
  return std::min(text.find_first_not_of("0123456789"), text.size());
}

bool take_prefix(std::string_view& text, std::string_view prefix) {
  const bool found = text.starts_with(prefix);
  if (found) text.remove_prefix(prefix.size());
  return found;
}

/// Whether `separator` divides the digits as in `12,345,678` or, in the Indian style, `1,23,45,678`.
bool is_grouped(std::string_view digits, char separator) {
  std::size_t length = leading_digits(digits);
  if (length == 0) return false;
  while (length < digits.size()) {
    if (digits[length] != separator) return false;
    digits.remove_prefix(length + 1);
    length = leading_digits(digits);
    if (length != 3 && (length != 2 || length == digits.size())) return false;
  }
  return true;
}

/// Returns nothing for a mantissa that is no number, such as the date `1.5.2024`.
std::optional<WrittenNumber::Mark> mark_of(std::string_view mantissa, bool may_be_thousands) {
  using Mark = WrittenNumber::Mark;
  const std::size_t last = mantissa.find_last_of(".,");
  if (last == mantissa.npos) return Mark::none;

  const bool point = mantissa[last] == '.';
  const Mark same = point ? Mark::point : Mark::comma, other = point ? Mark::comma : Mark::point;
  if (mantissa.find(mantissa[last]) != last)
    return is_grouped(mantissa, mantissa[last]) ? std::optional(other) : std::nullopt;
  if (mantissa.find_first_of(".,") != last)
    return is_grouped(mantissa.substr(0, last), point ? ',' : '.') ? std::optional(same) : std::nullopt;
  const bool thousands = mantissa.size() - last == 4 && last >= 1 && last <= 3 && mantissa[0] != '0';
  return thousands && may_be_thousands ? Mark::ambiguous : same;
}

std::optional<int> take_exponent(std::string_view& text) {
  constexpr std::size_t kDigitsMax = 3;  // enough for any double
  std::string_view rest = text;
  if (!take_prefix(rest, "e") && !take_prefix(rest, "E")) return std::nullopt;
  const bool negative = take_prefix(rest, "-");
  if (!negative) take_prefix(rest, "+");

  const std::size_t digits = leading_digits(rest);
  if (digits == 0 || digits > kDigitsMax) return std::nullopt;
  text = rest.substr(digits);
  const int exponent = std::stoi(std::string(rest.substr(0, digits)));
  return negative ? -exponent : exponent;
}

}  // namespace

std::optional<WrittenNumber> scan_number(std::string_view cell) {
  WrittenNumber number;
  number.negative = take_prefix(cell, "-") || take_prefix(cell, "\u2212");
  if (!number.negative) take_prefix(cell, "+");

  while (!cell.empty()) {
    if (is_digit(cell[0]) || cell[0] == '.' || cell[0] == ',') {
      number.mantissa += cell[0];
      cell.remove_prefix(1);
      continue;
    }
    std::string_view rest = cell;  // `10 000` and `10'000`
    const bool separated = take_prefix(rest, " ") || take_prefix(rest, "'") || take_prefix(rest, "\u2019");
    if (!separated || number.mantissa.empty() || !is_digit(number.mantissa.back()) || leading_digits(rest) != 3) break;
    cell = rest;
  }
  if (number.mantissa.find_first_not_of(".,") == std::string::npos) return std::nullopt;

  const std::optional<int> exponent = take_exponent(cell);
  const std::optional<WrittenNumber::Mark> mark = mark_of(number.mantissa, !exponent);
  if (!mark) return std::nullopt;
  number.exponent = exponent.value_or(0);
  number.mark = *mark;
  number.suffix = trimmed(cell);
  return number;
}

bool is_one_of(std::string_view cell, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), cell) != words.end();
}

bool is_number(std::string_view cell) {
  const std::optional<WrittenNumber> number = scan_number(cell);
  return number && number->suffix.empty();
}

bool is_whole_number(std::string_view cell) {
  return !cell.empty() && leading_digits(cell) == cell.size();
}

bool is_missing(std::string_view cell) {
  return is_one_of(cell, {"", "-", "–", "—", "x", "X", "n/a", "N/A", "NA", "<NA>", "nan", "NaN", "NAN"});
}

bool is_infinite(std::string_view cell) {
  take_prefix(cell, "+");
  return is_one_of(folded(cell), {"inf", "infinity", "∞"});
}

bool is_spreadsheet_error(std::string_view cell) {
  return is_one_of(cell, {"#N/A", "#DIV/0!", "#VALUE!", "#REF!", "#NAME?", "#NUM!", "#NULL!"});
}

bool is_currency(std::string_view text) {
  return is_one_of(folded(text), {"eur", "usd", "gbp", "chf", "jpy", "cny", "inr", "€", "$", "£", "¥", "₹"});
}

bool is_currency_amount(std::string_view cell) {
  const std::size_t digit = cell.find_first_of("0123456789");
  if (digit == cell.npos) return false;
  const std::optional<WrittenNumber> number = scan_number(cell.substr(digit));
  if (!number) return false;
  if (digit == 0) return is_currency(number->suffix);
  // `EUR1` may be a name.
  return number->suffix.empty() && !is_letter(cell[digit - 1]) && is_currency(trimmed(cell.substr(0, digit)));
}

bool is_timedelta(std::string_view cell) {
  const std::size_t days = leading_digits(cell);
  cell.remove_prefix(days);
  return days > 0 && take_prefix(cell, " days") && cell.find_first_not_of(" 0123456789:.") == cell.npos;
}

ColumnTitle split_title(std::string_view title) {
  std::string text;
  while (!title.empty()) {  // East Asian input methods give full-width brackets
    const char bracket = take_prefix(title, "\uff08") ? '(' : take_prefix(title, "\uff09") ? ')' : '\0';
    text += bracket != 0 ? bracket : title[0];
    if (bracket == 0) title.remove_prefix(1);
  }

  // Braces and angle brackets count only at the end of a name, because they also enclose cells such as `<NA>`.
  const std::size_t brace = text.ends_with('}') ? text.rfind('{') : text.ends_with('>') ? text.rfind('<') : 0;
  const std::size_t bracket = brace > 0 && brace != std::string::npos ? brace : text.find_last_of("([");
  if (bracket == std::string::npos) return {trimmed(text), ""};
  const std::string rest = text.substr(bracket + 1);
  return {trimmed(text.substr(0, bracket)),
          trimmed(rest.substr(0, rest.find_first_of(bracket == brace && brace > 0 ? "}>" : ")]")))};
}

std::string unit_in_cell(const std::string& cell) {
  const ColumnTitle parts = split_title(cell);
  return is_missing(cell) ? "" : parts.name.empty() ? parts.unit : cell;
}

bool is_units_label(std::string_view cell) {
  return is_missing(cell) || is_one_of(folded(cell), {"unit", "units"});
}

}  // namespace conclave

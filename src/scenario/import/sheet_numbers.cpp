#include "scenario/import/sheet_numbers.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>

#include "core/utf8.hpp"
#include "scenario/import/sheet.hpp"

namespace conclave {

namespace {

/// Whether three digits and no more follow.
bool thousands_follow(std::string_view text) {
  return text.size() >= 3 && std::all_of(text.begin(), text.begin() + 3, is_digit) &&
         (text.size() == 3 || !is_digit(text[3]));
}

/// `10 000` and `10'000` as `10000`.
std::string joined(const std::string& cell) {
  std::string out;
  for (std::size_t i = 0; i < cell.size(); i++) {
    const bool between = (cell[i] == ' ' || cell[i] == '\'') && i > 0 && is_digit(cell[i - 1]);
    if (!between || !thousands_follow(std::string_view(cell).substr(i + 1))) out += cell[i];
  }
  return out;
}

/// The digits and marks that a cell begins with, without its sign.
std::string_view number_in(std::string_view cell) {
  if (cell.starts_with('-')) cell.remove_prefix(1);
  return cell.substr(0, cell.find_first_not_of("0123456789.,"));
}

/// `1.25e+3` as `1250`, as programs write large and small numbers.
std::string written_out(std::string text) {
  const std::size_t e = text.find_first_of("eE");
  if (e == std::string::npos || e == 0 || !is_digit(text[e - 1])) return text;
  const bool negative = text[e + 1] == '-';
  const std::string power = text.substr(e + 1 + (negative || text[e + 1] == '+'));
  if (power.empty() || power.size() > 2 || !std::all_of(power.begin(), power.end(), is_digit)) return text;
  const std::string sign = text.starts_with('-') ? "-" : "";
  std::string digits = text.substr(sign.size(), e - sign.size());
  std::size_t point = std::min(digits.find('.'), digits.size());
  if (point < digits.size()) digits.erase(point, 1);
  const auto shift = static_cast<std::size_t>(std::stoi(power));
  if (negative) {
    digits.insert(0, shift, '0');
  } else {
    digits.append(shift, '0');
    point += shift;
  }
  digits.insert(point, ".");
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.find('.') - 1));
  digits.erase(digits.find_last_not_of('0') + 1);
  if (digits.ends_with('.')) digits.pop_back();
  return sign + digits;
}

/// The one mark that can stand before the decimals of this number; 0 if it has none, `?` if it is unclear.
char mark_before_decimals(std::string_view number) {
  const std::size_t last = number.find_last_of(".,");
  if (last == std::string_view::npos) return 0;
  const char mark = number[last], other = mark == '.' ? ',' : '.';
  const auto marks = std::count(number.begin(), number.end(), mark);
  if (marks > 1) return thousands_follow(number.substr(last + 1)) ? other : 0;  // 1.234.567, or a date
  if (number.find(other) != std::string_view::npos) return mark;
  const bool thousands = thousands_follow(number.substr(last + 1)) && last >= 1 && last <= 3 && number[0] != '0';
  return thousands ? '?' : mark;
}

}  // namespace

void SheetNumbers::learn(const std::string& cell) {
  const std::string text = joined(cell);
  const char mark = mark_before_decimals(number_in(text));
  if (mark == 0 || mark == '?' || !example_.empty()) return;
  decimals_ = mark;
  example_ = cell;
}

std::string SheetNumbers::plain(const std::string& cell) const {
  const std::string text = joined(cell);
  const std::string_view number = number_in(text);
  const char mark = mark_before_decimals(number);
  if (mark == 0) return written_out(text);
  if (decimals_ == 0)
    throw TableError(
        fmt::format("`{}` can be read in two ways: write it without a mark between thousands, or with "
                    "another number of decimals",
                    cell));
  if (mark != '?' && mark != decimals_)
    throw TableError(fmt::format("`{}` has another mark before its decimals than `{}`", cell, example_));
  const auto begin = static_cast<std::size_t>(number.data() - text.data());
  std::string out = text.substr(0, begin);
  for (const char c : number) {
    if (c == decimals_) {
      if (out.empty() || !is_digit(out.back())) out += '0';
      out += '.';
    } else if (is_digit(c)) {
      out += c;
    }
  }
  if (out.ends_with('.')) out.pop_back();
  return written_out(out + text.substr(begin + number.size()));
}

}  // namespace conclave

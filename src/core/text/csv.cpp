#include "core/text/csv.hpp"

#include <charconv>
#include <string_view>

namespace conclave {

namespace {

bool is_csv_number(std::string_view cell) {
  if (cell.find_first_not_of("0123456789.eE+-") != cell.npos) return false;  // `-inf` is a formula
  double value = 0;
  return std::from_chars(cell.data(), cell.data() + cell.size(), value).ptr == cell.data() + cell.size();
}

bool is_csv_formula(std::string_view cell) {
  const std::size_t first = cell.find_first_not_of(' ');
  return first != cell.npos && std::string_view("=+-@\t\r\n").find(cell[first]) != cell.npos && !is_csv_number(cell);
}

}  // namespace

std::string csv_line(const std::vector<std::string>& cells) {
  std::string line;
  for (const std::string& cell : cells) {
    if (&cell != cells.data()) line += ',';

    // Some spreadsheets also split at semicolons and tabs, which would let a formula begin inside the cell.
    const bool quoted = cell.find_first_of("\",;\t\r\n") != std::string::npos;
    if (quoted) line += '"';
    if (is_csv_formula(cell)) line += '\'';
    for (const char c : cell) line.append(c == '"' ? 2 : 1, c);
    if (quoted) line += '"';
  }
  return line + "\n";
}

}  // namespace conclave

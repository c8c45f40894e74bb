#include "scenario/import/sheet.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "core/utf8.hpp"

namespace conclave {

namespace {

/// Spreadsheets separate by semicolons where people write decimal commas.
char find_separator(std::string_view text) {
  if (text.find_first_not_of("0123456789. \n") == std::string_view::npos) return ' ';  // numbers as programs print them
  for (const char separator : {';', '\t'}) {
    std::size_t lines = 0, separated = 0;
    for (std::size_t at = 0; at < text.size();) {
      const std::string_view line = text.substr(at, text.find('\n', at) - at);
      lines += !trimmed(line).empty();
      separated += line.find(separator) != std::string_view::npos;
      at += line.size() + 1;
    }
    if (2 * separated > lines) return separator;
  }
  return ',';
}

/// As RFC 4180 has it: quoted cells hold separators and line ends, and two quotes stand for one. Leaves out empty rows.
std::vector<SheetRow> split(std::string_view text, char separator) {
  std::vector<SheetRow> rows;
  SheetRow row{1, {}};
  std::string cell;
  bool quoted = false;
  std::size_t line = 1;
  const auto end_cell = [&] {
    if (separator != ' ' || !cell.empty()) row.cells.push_back(trimmed(cell));  // any number of blanks is one
    cell.clear();
  };
  const auto end_row = [&] {
    end_cell();
    if (row.filled() > 0) rows.push_back(std::move(row));
    row = {line, {}};
  };
  for (std::size_t i = 0; i < text.size(); i++) {
    const char c = text[i];
    line += c == '\n';
    if (c == '"') {
      if (quoted && i + 1 < text.size() && text[i + 1] == '"')
        cell += text[i++];
      else
        quoted = !quoted;
    } else if (quoted || (c != separator && c != '\n')) {
      cell += c;
    } else if (c == separator) {
      end_cell();
    } else {
      end_row();
    }
  }
  end_row();
  return rows;
}

}  // namespace

std::size_t SheetRow::filled() const {
  return static_cast<std::size_t>(
      std::count_if(cells.begin(), cells.end(), [](const std::string& cell) { return !cell.empty(); }));
}

Sheet read_sheet(std::string_view text) {
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff"))
    throw TableError("the file is in UTF-16: save it as CSV in UTF-8");
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  std::string plain;
  for (std::size_t i = 0; i < text.size(); i++) {  // line ends of any system
    if (text[i] != '\r')
      plain += text[i];
    else if (i + 1 == text.size() || text[i + 1] != '\n')
      plain += '\n';
  }
  if (const std::size_t bad = find_bad_byte(plain); bad != std::string::npos) {
    throw TableError(
        fmt::format("line {}: this is no text in UTF-8: save the file as CSV in UTF-8",
                    std::count(plain.begin(), plain.begin() + static_cast<std::ptrdiff_t>(bad), '\n') + 1));
  }
  char separator = find_separator(plain);
  if (plain.starts_with("sep=") && plain.size() > 4) {  // what some spreadsheets are told
    separator = plain[4];
    plain.replace(0, std::min(plain.find('\n'), plain.size()), "");
  }
  return {separator, split(plain, separator)};
}

std::string trimmed(std::string_view cell) {
  constexpr std::string_view kHardSpace = "\xc2\xa0";
  std::string text(cell);
  for (std::size_t at; (at = text.find(kHardSpace)) != std::string::npos;) text.replace(at, kHardSpace.size(), " ");
  const std::size_t first = text.find_first_not_of(" \t\r");
  return first == std::string::npos ? "" : text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}

bool is_gap(const std::string& cell) {
  constexpr std::array<std::string_view, 10> kGaps{"", "-", "–", "—", "x", "X", "n/a", "N/A", "NA", "nan"};
  return std::find(kGaps.begin(), kGaps.end(), cell) != kGaps.end();
}

}  // namespace conclave

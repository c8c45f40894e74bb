#include "tools/sweep/tables/text_table.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/utf8.hpp"

namespace conclave {

namespace {

constexpr std::size_t kColumnGap = 3, kConsoleWidth = 120;

/// Each width includes the gap after the column.
std::vector<std::size_t> column_widths(const TextRows& rows, std::size_t gap) {
  std::vector<std::size_t> widths(rows.front().size());
  for (const TextRow& row : rows)
    for (std::size_t i = 0; i < row.size() && row.size() > 1; i++)
      widths[i] = std::max(widths[i], characters_in(row[i]) + gap);
  return widths;
}

}  // namespace

std::size_t characters_in(const std::string& text) {
  return std::ranges::count_if(text, starts_character);
}

std::vector<TextRows> split_columns(const TextRows& rows, std::size_t width, std::size_t column_width_max,
                                    std::size_t gap) {
  std::vector<std::size_t> widths = column_widths(rows, gap);
  for (std::size_t& each : widths) each = std::min(each, column_width_max + gap);

  std::vector<TextRows> parts;
  for (std::size_t from = 1, until = 1; from < widths.size(); from = until) {
    std::size_t used = widths[0] + widths[until++];
    while (until < widths.size() && used + widths[until] <= width) used += widths[until++];

    TextRows& part = parts.emplace_back();
    for (const TextRow& row : rows) {
      TextRow& cells = part.emplace_back(1, row.front());
      for (std::size_t i = from; i < until && row.size() > 1; i++) cells.push_back(i < row.size() ? row[i] : "");
    }
  }
  return parts;
}

std::string aligned_rows(const TextRows& rows) {
  std::string text;
  for (const TextRows& part : split_columns(rows, kConsoleWidth, kConsoleWidth, kColumnGap)) {
    const std::vector<std::size_t> widths = column_widths(part, kColumnGap);
    for (const TextRow& row : part) {
      std::string line = "  ";
      for (std::size_t i = 0; i < row.size(); i++)
        line += row[i] + std::string(widths[i] - std::min(widths[i], characters_in(row[i])), ' ');

      line.erase(line.find_last_not_of(' ') + 1);
      if (!line.empty()) text += line + '\n';
    }
  }
  return text;
}

std::string console_text(const CaptionedTables& tables) {
  std::string text;
  for (const TextTable& table : tables.tables) text += fmt::format("\n{}\n{}", table.heading, aligned_rows(table.rows));
  if (!text.empty()) text += '\n';

  for (const std::string& line : tables.caption) text += line + '\n';
  return text;
}

}  // namespace conclave

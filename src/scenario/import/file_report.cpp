#include "scenario/import/file_report.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "core/join_text.hpp"
#include "core/utf8.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

namespace {

void add_file_texts(const std::string& file, const std::vector<std::string>& found, std::vector<Advisory>& texts) {
  constexpr std::size_t kFileTextsMax = 20;
  const auto add = [&](const std::string& text) {
    std::string named = fmt::format("{}: {}", file, text);
    if (std::ranges::find(texts, named, &Advisory::text) == texts.end())
      texts.push_back({"input_file", std::move(named), {{"file", file}}});
  };
  for (std::size_t i = 0; i < std::min(found.size(), kFileTextsMax); i++) add(found[i]);
  if (found.size() > kFileTextsMax) add(fmt::format("{} more messages are not shown", found.size() - kFileTextsMax));
}

}  // namespace

void report_file(const std::string& file, const FileReport& report, Scenario& scenario) {
  add_file_texts(file, report.warnings, scenario.warnings);
  add_file_texts(file, report.notes, scenario.notes);
  std::vector<ColumnReading>& all = scenario.columns_read;
  for (const FileReport::Column& column : report.columns) {
    ColumnReading reading{file, column.title, column.read_as, column.unit};
    if (std::ranges::find(all, reading) == all.end()) all.push_back(std::move(reading));
  }
}

std::string listed_names(const std::vector<std::string>& names) {
  constexpr std::size_t kListedMax = 8, kNameMax = 60;
  std::vector<std::string> listed;
  for (std::size_t i = 0; i < std::min(names.size(), kListedMax); i++)
    listed.push_back(fmt::format("`{}`", cut_off(names[i], kNameMax)));
  return fmt::format("{}{}", join_text(listed, ", "), names.size() > kListedMax ? " and more" : "");
}

std::string unread_note(std::string_view noun, const std::vector<std::string>& titles) {
  return fmt::format("{}s that look like measurements are not read: {}", noun, listed_names(titles));
}

CellError surplus_cells(const SheetRow& row, std::size_t width, std::string_view reference) {
  return {cell_place(row, width),
          fmt::format("the row has {} cells, but the {} has {}", row.cells.size(), reference, width),
          "quote cells that contain the separator, such as numbers with decimal commas"};
}

CellError::CellError(Location place, std::string found, std::string advice)
    : TableError(fmt::format("line {}, column {}: {}{}{}", place.line, place.column, found, advice.empty() ? "" : "; ",
                             advice)),
      at(place),
      problem(std::move(found)),
      hint(std::move(advice)) {}

}  // namespace conclave

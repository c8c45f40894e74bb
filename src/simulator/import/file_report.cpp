#include "simulator/import/file_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

void FileReport::count_rows(std::span<const SheetRow> rows, std::span<const SheetRow> remarks, char separator) {
  taken = rows.size();
  skip(remarks.size(), "comment or caption");

  const auto is_like_row = [&](const SheetRow& remark) {
    const SheetRow row = uncommented(remark, separator);
    if (rows.empty() || row.cells.size() != rows[0].cells.size()) return false;
    for (std::size_t i = 0; i < row.cells.size(); i++)
      if (is_datum(rows[0].cells[i]) && !is_datum(row.cells[i]) && !is_missing(row.cells[i])) return false;
    const bool prose = remark.cells[0] == "#" || remark.cells[0].starts_with("# ") || !remark.is_comment();
    return holds_data(rows[0]) ? holds_data(row) : !prose;
  };

  if (const auto first = std::ranges::find_if(remarks, is_like_row); first != remarks.end())
    notes.push_back(fmt::format("line {}: `{}` is skipped as a {}, but has the shape of data ({} in all)", first->line,
                                cut_off(join_text(first->cells, std::string(1, separator)), 60),
                                first->is_comment() ? "comment" : "caption",
                                counted(std::ranges::count_if(remarks, is_like_row), "such row")));
}

std::string listed_names(const std::vector<std::string>& names, std::size_t most) {
  constexpr std::size_t kNameMax = 60;
  std::vector<std::string> listed;
  for (std::size_t i = 0; i < std::min(names.size(), most); i++)
    listed.push_back(fmt::format("`{}`", cut_off(names[i], kNameMax)));
  return fmt::format("{}{}", join_text(listed, ", "), names.size() > most ? " and more" : "");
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

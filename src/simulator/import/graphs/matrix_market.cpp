// Matrix Market's coordinate format: a banner, a line with the size, and a line for each entry, numbered from 1.

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/input_limits.hpp"
#include "simulator/import/graphs/edge_table.hpp"

namespace conclave {

namespace {

std::vector<SheetRow> matrix_market_rows(std::string_view text) {
  std::vector<SheetRow> rows;
  std::size_t cells = 0;
  for (std::size_t number = 1; !text.empty(); number++) {
    const std::string_view line = take_line(text);
    SheetRow row{number, {}};
    for (std::size_t at = 0; (at = line.find_first_not_of(" \t", at)) != line.npos; at += row.cells.back().size()) {
      if (row.cells.empty() && line[at] == '%') break;
      row.cells.emplace_back(line.substr(at, line.find_first_of(" \t", at) - at));
      if (++cells > kSheetCellsMax) throw TableError(fmt::format("the matrix has more than {} cells", kSheetCellsMax));
    }
    if (!row.cells.empty()) rows.push_back(std::move(row));
  }
  return rows;
}

std::uint64_t matrix_market_number(const SheetRow& row, std::size_t column, std::uint64_t least, std::uint64_t most,
                                   std::string_view meaning) {
  const std::string& cell = row.cell(column);
  std::uint64_t number = 0;
  const auto [end, failed] = std::from_chars(cell.data(), cell.data() + cell.size(), number);
  if (failed == std::errc() && end == cell.data() + cell.size() && number >= least && number <= most) return number;
  throw TableError(fmt::format("line {}, column {}: found {}, expected {}, from {} to {}", row.line, column + 1,
                               cell.empty() ? "nothing" : "`" + cell + "`", meaning, least, most));
}

}  // namespace

EdgeTable read_matrix_market(std::string_view text) {
  const std::string banner = folded(text.substr(0, text.find('\n', text.find('%'))));
  if (banner.find("coordinate") == std::string::npos)
    throw TableError("line 1: a Matrix Market file of a graph must have the format `coordinate`");

  EdgeTable table;
  table.separator = ' ';
  table.rows = matrix_market_rows(text);
  if (table.rows.empty()) throw TableError("the line with the size of the matrix is missing, such as `4 4 6`");
  const SheetRow size = std::move(table.rows.front());
  table.rows.erase(table.rows.begin());

  const std::uint64_t nodes = matrix_market_number(size, 0, 1, kAgentsMax, "the number of rows");
  if (matrix_market_number(size, 1, 1, kAgentsMax, "the number of columns") != nodes)
    throw TableError(fmt::format("line {}: the matrix has {} rows and {} columns, but that of a graph is square",
                                 size.line, nodes, size.cell(1)));
  if (matrix_market_number(size, 2, 0, kSheetLinesMax, "the number of entries") != table.rows.size())
    throw TableError(fmt::format("line {}: {} entries are announced, but the file has {}", size.line, size.cell(2),
                                 table.rows.size()));

  for (const SheetRow& row : table.rows)
    for (const std::size_t end : table.ends) matrix_market_number(row, end, 1, nodes, "a node's number");
  for (std::uint64_t node = 1; node <= nodes; node++) table.nodes.push_back(std::to_string(node));
  return table;
}

}  // namespace conclave

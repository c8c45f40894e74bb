#include "simulator/import/datasets/access_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/import/tables/timestamp.hpp"

namespace conclave {

namespace {

/// Returns the time, the status and the size of the response, or nothing for a line of another form.
std::optional<std::vector<std::string>> access_log_cells(std::string_view line) {
  const std::size_t open = line.find(" ["), close = line.find("] \"", open);
  if (open == line.npos || close == line.npos) return std::nullopt;

  // Old servers do not escape the quotes in a request, so its end is the first quote before a status.
  for (std::size_t end = line.find("\" ", close + 3); end != line.npos; end = line.find("\" ", end + 1)) {
    const std::string_view rest = line.substr(end + 2), status = rest.substr(0, 3);
    if (rest.size() < 5 || rest[3] != ' ' || !is_whole_number(status)) continue;
    const std::string_view size = rest.substr(4, rest.find(' ', 4) - 4);
    return std::vector{std::string(line.substr(open + 2, close - open - 2)), std::string(status),
                       std::string(size == "-" ? "0" : size)};
  }
  return std::nullopt;
}

bool is_log_remark(std::string_view line) {
  return line.starts_with('#') || line.find_first_not_of(" \t") == line.npos;
}

}  // namespace

bool is_access_log(std::string_view text) {
  std::string_view line;
  while (!text.empty() && is_log_remark(line)) line = take_line(text);
  const auto cells = access_log_cells(line);
  return cells && scan_timestamp(cells->front());
}

Sheet read_access_log(std::string_view text) {
  Sheet sheet{' ', {{1, {"time", "http_code", "response_bytes"}}}, true};
  for (std::size_t number = 1; !text.empty(); number++) {
    const std::string_view line = take_line(text);
    if (is_log_remark(line)) continue;
    auto cells = access_log_cells(line);
    if (!cells)
      throw TableError(fmt::format(
          "line {}: expected a line of an access log like the first, with `[TIME] \"REQUEST\" STATUS SIZE`", number));

    sheet.rows.push_back({number, *std::move(cells)});
    if (sheet.rows.size() * sheet.rows[0].cells.size() > kSheetCellsMax)
      throw TableError(fmt::format("the table has more than {} cells", kSheetCellsMax));
  }
  return sheet;
}

}  // namespace conclave

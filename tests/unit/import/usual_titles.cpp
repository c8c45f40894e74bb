// The manual's table of usual titles, which is printed from the columns that the readers declare.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "simulator/import/recordings/call_columns.hpp"
#include "unit/source_dir.hpp"

namespace conclave {

namespace {

std::string titles_as_code(const std::vector<std::string>& titles) {
  std::string text;
  for (const std::string& title : titles) text += fmt::format("{}`{}`", text.empty() ? "" : ", ", title);
  return text;
}

/// The rows of the table in Markdown, with its header.
std::vector<std::string> usual_title_rows() {
  std::vector<std::string> rows{"| file | column | usual titles | if it has none of those |", "|---|---|---|---|"};
  const auto add = [&rows](const char* file, const CallRequest& request, TableRows::Format format) {
    for (const Column& column : call_columns(request, format)) {
      if (column.titles.empty()) continue;
      rows.push_back(fmt::format("| {} | `{}` | {} | {} |", file, column.name, titles_as_code(column.titles),
                                 titles_as_code(column.fallbacks)));
    }
  };

  const JobColumns jobs;
  add("arrivals", {.arrivals = true, .sizes = true, .tokens = false}, TableRows::Format::sheet);
  add("job log", {.count = std::string(kNoColumn), .arrivals = true, .tokens = false, .jobs = &jobs},
      TableRows::Format::sheet);
  add("recording", {.durations = true, .replies = true}, TableRows::Format::sheet);
  add("spans", {.durations = true}, TableRows::Format::spans);
  return rows;
}

}  // namespace

TEST_CASE("usual titles: the table for the manual") {
  const std::vector<std::string> rows = usual_title_rows();
  REQUIRE(rows.size() > 2);
  for (const std::string& row : rows) MESSAGE(row);
}

TEST_CASE("usual titles: the manual has the current table") {
  std::ostringstream page;
  page << std::ifstream(source_dir() + "/docs/reference/import-formats.md").rdbuf();

  std::string table = "\n";
  for (const std::string& row : usual_title_rows()) table += row + "\n";
  const bool is_current = page.str().find(table + "\n") != std::string::npos;
  CHECK_MESSAGE(is_current, "run `make tables`");
}

}  // namespace conclave

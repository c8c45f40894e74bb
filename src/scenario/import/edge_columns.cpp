#include "scenario/import/edge_columns.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/diagnostics.hpp"
#include "core/utf8.hpp"

namespace conclave {

namespace {

/// Splits `rtt_avg (us)` and `latencyMs` into words.
std::vector<std::string> title_words(std::string_view title) {
  std::vector<std::string> words(1);
  for (std::size_t i = 0; i < title.size(); i++) {
    const bool separator = std::string_view(" _-.()[]").find(title[i]) != std::string_view::npos;
    const bool capital = i > 0 && title[i] >= 'A' && title[i] <= 'Z' && title[i - 1] >= 'a' && title[i - 1] <= 'z';
    if ((separator || (capital && words.back().size() > 1)) && !words.back().empty()) words.emplace_back();
    if (!separator) words.back() += title[i];
  }
  return words;
}

bool title_has(std::string_view title, std::initializer_list<std::string_view> wanted) {
  const std::vector<std::string> words = title_words(title);
  return std::any_of(words.begin(), words.end(), [&](const std::string& word) {
    return std::find(wanted.begin(), wanted.end(), folded(word)) != wanted.end();
  });
}

bool is_round_trip_title(std::string_view title) {
  return title_has(title, {"rtt", "ping", "roundtrip", "trip"});
}

/// Text in brackets counts even if it is no known unit, so that the cells are rejected.
std::string unit_of_title(std::string_view title, QuantityKind kind) {
  if (folded(title) == "linkspeedraw") return "bps";  // of the Internet Topology Zoo
  for (const std::string& word : title_words(title)) {
    const std::optional<std::string> unit = standard_unit(kind, word);
    if (unit && unit != "min" && unit != "h") return *unit;  // `rtt_min` is a minimum
  }
  return split_title(title).unit;
}

EdgeColumn edge_column_at(const EdgeTable& table, std::size_t index, QuantityKind kind) {
  const std::string& title = table.header.cell(index);
  return {index, title.empty() ? std::to_string(index + 1) : title, unit_of_title(title, kind),
          is_round_trip_title(title)};
}

template <class Wanted>
std::vector<EdgeColumn> edge_columns_where(const EdgeTable& table, QuantityKind kind, const Wanted& wanted) {
  std::vector<EdgeColumn> all, central;
  for (std::size_t index = 0; index < table.header.cells.size(); index++) {
    const std::string& title = table.header.cells[index];
    if (index == table.ends[0] || index == table.ends[1] || !wanted(title)) continue;
    all.push_back(edge_column_at(table, index, kind));
    if (title_has(title, {"avg", "average", "mean", "median", "p50"})) central.push_back(all.back());
  }
  return central.empty() ? all : central;
}

}  // namespace

std::vector<EdgeColumn> time_columns(const EdgeTable& table) {
  std::vector<EdgeColumn> named = edge_columns_where(table, QuantityKind::duration, [](const std::string& title) {
    return is_round_trip_title(title) || title_has(title, {"latency", "delay"});
  });
  if (!named.empty()) return named;
  // The summary of `ping` has the columns min, avg, max and mdev.
  named = edge_columns_where(table, QuantityKind::duration,
                             [](const std::string& title) { return folded(title) == "avg"; });
  for (EdgeColumn& column : named) column.round_trip = true;
  return named;
}

std::vector<EdgeColumn> bandwidth_columns(const EdgeTable& table) {
  return edge_columns_where(table, QuantityKind::bandwidth, [](const std::string& title) {
    return folded(title) == "linkspeedraw" || title_has(title, {"bandwidth", "bw", "bitrate", "throughput"});
  });
}

EdgeColumn chosen_column(const EdgeTable& table, const std::string& chosen, QuantityKind kind, std::string_view key) {
  const std::optional<std::size_t> index = find_chosen_column(table.header, chosen);
  const auto has_cell = [&](const SheetRow& row) { return index && *index < row.cells.size(); };
  if (!index || std::none_of(table.rows.begin(), table.rows.end(), has_cell))
    throw TableError(fmt::format("`columns.{}`: there is no column `{}`; {}", key, chosen,
                                 table.header.cells.empty() ? "columns without titles are numbered from 1"
                                                            : suggestion(chosen, table.header.cells)));
  EdgeColumn column = edge_column_at(table, *index, kind);
  if (std::string unit = split_title(chosen).unit; !unit.empty()) column.unit = std::move(unit);
  return column;
}

EdgeCells::EdgeCells(const EdgeTable& table, EdgeColumn column, std::vector<std::string>& warnings)
    : column_(std::move(column)), numbers_(table.separator, SheetNumbers::IfAmbiguous::assume_decimals, warnings) {
  // A decimal comma counts in any column. A point in another column may belong to a label, such as an address.
  for (const SheetRow& row : table.rows)
    for (std::size_t i = 0; i < row.cells.size(); i++)
      if (i == column_.index || row.cell(i).find(',') != std::string::npos) numbers_.learn(row.cell(i), row.line);
}

template <class Quantity>
std::optional<Quantity> EdgeCells::read(const SheetRow& row, QuantityKind kind, const std::string& unit,
                                        std::string_view expected) {
  const std::string& cell = row.cell(column_.index);
  if (is_missing(cell)) return std::nullopt;
  std::string problem;
  try {
    Quantity value{};
    const std::optional<UnitError> failed =
        parse(std::string_view(numbers_.quantity(cell, row.line, kind, unit)), value);
    if (!failed) return value;
    problem = fmt::format("{}; expected {}", failed->problem, expected);
  } catch (const TableError& error) {
    problem = error.what();
  }
  throw TableError(fmt::format("line {}, column `{}`: {}", row.line, column_.title, problem));
}

std::optional<Duration> EdgeCells::time(const SheetRow& row) {
  assumed_unit_ = assumed_unit_ || (column_.unit.empty() && is_number(row.cell(column_.index)));
  return read<Duration>(row, QuantityKind::duration, column_.unit.empty() ? "ms" : column_.unit,
                        "a number such as `12.5` or a time such as `900us`");
}

std::optional<Bandwidth> EdgeCells::bandwidth(const SheetRow& row) {
  return read<Bandwidth>(row, QuantityKind::bandwidth, column_.unit,
                         "a bandwidth such as `100Mbps`, or a number under a title such as `bandwidth (Mbps)`");
}

}  // namespace conclave

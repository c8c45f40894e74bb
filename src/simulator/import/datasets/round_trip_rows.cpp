// Round-trip times as rows of source, destination and time, as ping measurements are usually published.

#include <fmt/format.h>

#include <algorithm>

#include "simulator/import/datasets/round_trip_table.hpp"
#include "simulator/import/graphs/edge_columns.hpp"
#include "simulator/import/graphs/graph_file.hpp"

namespace conclave {

namespace {

/// The table grows with the square of the regions, and filling its gaps with the cube.
constexpr std::size_t kPairedRegionsMax = 2048;
constexpr std::size_t kRegionsWithGapsMax = 512;

/// The times are in the column with a time in its title, or else in the only other column that has a title.
std::vector<Column> round_trip_columns(const EdgeTable& table, const GraphColumns& chosen, FileReport& report) {
  std::vector<Column> columns = edge_columns(table, chosen);
  columns.resize(EdgeField::latency + 1);
  Column& times = columns.back();
  times.name = "round-trip time";
  if (times.chosen) return columns;

  std::vector<std::size_t> others;
  for (std::size_t index = 0; index < table.header.cells.size(); index++) {
    if (index == table.ends[0] || index == table.ends[1] || table.header.cells[index].empty()) continue;
    if (!match_title({&times, 1}, table.header.cells[index]).empty()) return columns;
    others.push_back(index);
  }
  if (others.size() != 1)
    throw TableError(
        fmt::format("line {}: {}; give exactly one column a title such as `rtt_ms`, or name it, as in `columns: {{ "
                    "latency: TITLE }}`",
                    table.header.line,
                    others.empty() ? "there is no column of times"
                                   : fmt::format("both `{}` and `{}` may hold the times", table.header.cells[others[0]],
                                                 table.header.cells[others[1]])));

  report.notes.push_back(fmt::format("no column has a title such as `rtt_ms`, so the times are read from `{}`",
                                     table.header.cells[others[0]]));
  times.chosen = std::to_string(others.front() + 1);
  return columns;
}

MeasuredRoundTrips mean_round_trips(const GraphFile& graph, const GraphColumns& chosen, FileReport& report) {
  __extension__ using Wide = __int128;
  EdgeValues values(graph.table, round_trip_columns(graph.table, chosen, report), report);
  const std::size_t regions = graph.nodes.size();
  std::vector<Wide> sums(regions * regions);
  std::vector<std::uint32_t> counts(regions * regions);

  for (std::size_t i = 0; i < graph.edges.size(); i++) {
    const Table::Cell cell = values.table().cell(i, EdgeField::latency);
    const std::optional<Duration> time = !cell.text || is_infinite(*cell.text) ? std::nullopt : values.time(i);
    report.drop(time ? 0 : 1, "no time");
    if (!time) continue;
    const std::size_t pair = graph.edges[i].from * regions + graph.edges[i].to;
    sums[pair] += time->count();
    counts[pair]++;
  }
  values.table().report_columns();

  MeasuredRoundTrips means(regions, std::vector<std::optional<Duration>>(regions));
  for (std::size_t pair = 0; pair < sums.size(); pair++)
    if (counts[pair] > 0)
      means[pair / regions][pair % regions] = Duration(static_cast<std::int64_t>(sums[pair] / counts[pair]));

  const Table::Source& source = *values.table().find(EdgeField::latency);
  if (source.unit_assumed) report.notes.push_back(fmt::format("the column `{}` is read in milliseconds", source.title));
  convert_to_round_trips(means, source.title, graph.table.captions, report);
  return means;
}

/// Runs the Floyd-Warshall algorithm. The result is indexed by from * regions + to, and a value above kLongestDuration
/// means that there is no path.
std::vector<Duration> shortest_round_trips(const MeasuredRoundTrips& times) {
  const std::size_t regions = times.size();
  std::vector<Duration> shortest(regions * regions, kLongestDuration + Duration(1));
  for (std::size_t a = 0; a < regions; a++) {
    for (std::size_t b = 0; b < regions; b++) {
      const std::optional<Duration>&there = times[a][b], &back = times[b][a];
      if (there || back)
        shortest[a * regions + b] = there && back ? (*there + *back) / 2 : there.value_or(back.value_or(Duration()));
    }
  }

  for (std::size_t via = 0; via < regions; via++)
    for (std::size_t a = 0; a < regions; a++)
      for (std::size_t b = 0; b < regions; b++)
        shortest[a * regions + b] =
            std::min(shortest[a * regions + b], shortest[a * regions + via] + shortest[via * regions + b]);
  return shortest;
}

void fill_gaps(MeasuredRoundTrips& times, RoundTripTable& table) {
  const std::size_t regions = times.size();
  std::vector<std::pair<std::size_t, std::size_t>> gaps;
  for (std::size_t a = 0; a < regions; a++)
    for (std::size_t b = a + 1; b < regions; b++)
      if (!times[a][b] && !times[b][a]) gaps.emplace_back(a, b);
  if (gaps.empty()) return;

  const std::string problem =
      fmt::format("there is no round-trip time for {} of {} pairs, such as `{}` and `{}`", gaps.size(),
                  regions * (regions - 1) / 2, table.names[gaps[0].first], table.names[gaps[0].second]);
  if (regions > kRegionsWithGapsMax)
    throw TableError(fmt::format("{}; above {} regions, use `platform: {{ graph: {{ file: FILE }} }}`", problem,
                                 kRegionsWithGapsMax));

  const std::vector<Duration> shortest = shortest_round_trips(times);
  for (const auto& [a, b] : gaps)
    if (shortest[a * regions + b] <= kLongestDuration) times[a][b] = shortest[a * regions + b];
  table.report.warnings.push_back(problem + "; they take the shortest path through other regions");
}

}  // namespace

RoundTripTable read_round_trip_rows(Sheet sheet, const RoundTripChoice& choice) {
  const GraphFile graph = graph_of_edges(read_edge_rows(std::move(sheet), choice.columns), choice.where);
  if (graph.nodes.size() > kPairedRegionsMax)
    throw TableError(fmt::format("the table has {} regions; above {}, use `platform: {{ graph: {{ file: FILE }} }}`",
                                 graph.nodes.size(), kPairedRegionsMax));

  RoundTripTable table{.report = graph.table.report};
  for (const GraphNode& node : graph.nodes) table.names.push_back(node.label);
  MeasuredRoundTrips times = mean_round_trips(graph, choice.columns, table.report);
  select_regions(choice.names, times, table);
  fill_gaps(times, table);
  complete_round_trips(times, table);
  return table;
}

}  // namespace conclave

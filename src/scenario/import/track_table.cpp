#include "scenario/import/track_table.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <string>

#include "core/wording.hpp"
#include "scenario/import/table.hpp"
#include "scenario/natural_order.hpp"

namespace conclave {

namespace {

enum TrackColumn : std::uint8_t { kTrackAgent, kTrackTime, kTrackX, kTrackY };

std::vector<Column> track_columns() {
  return {
      {.name = "agent",
       .titles = {"agent", "node", "robot", "vehicle", "agent id", "node id", "robot id", "vehicle id"},
       .fallbacks = {"id", "name"}},
      {.name = "time",
       .kind = QuantityKind::duration,
       .titles = {"time", "t", "timestamp"},
       .default_unit = "s",
       .instants = true},
      {.name = "x", .kind = QuantityKind::amount, .titles = {"x", "pos x", "position x"}, .identifies_header = true},
      {.name = "y", .kind = QuantityKind::amount, .titles = {"y", "pos y", "position y"}}};
}

Table::Cell track_cell(Table& table, std::size_t row, TrackColumn column) {
  const Table::Cell cell = table.cell(row, column);
  if (!cell.has_value()) throw table.missing(row, column, "the row");
  return cell;
}

double track_coordinate(Table& table, std::size_t row, TrackColumn column) {
  const Table::Cell cell = track_cell(table, row, column);
  if (const std::optional<double> number = parse_coordinate(table.quantity(cell))) return *number;
  throw CellError(cell.at, fmt::format("the `{}` is `{}`", cell.source->title, *cell.text),
                  "expected a number of at most 1e12, without a unit");
}

/// By row. Dates and Unix times count from the earliest.
std::vector<Time> track_times(Table& table) {
  std::vector<Time> times(table.size());
  if (!table.find(kTrackTime)) return times;
  const Table::Instants read = table.instants(kTrackTime);
  for (std::size_t row = 0; row < table.size(); row++) track_cell(table, row, kTrackTime);
  const WideCount origin = read.absolute ? std::min_element(read.times.begin(), read.times.end())->value_or(0) : 0;
  for (std::size_t row = 0; row < table.size(); row++) {
    const WideCount since = read.times[row].value_or(0) - origin;
    if (const Table::Cell cell = table.cell(row, kTrackTime); since < 0 || since > kLongestDuration.count())
      throw CellError(cell.at, fmt::format("the time `{}` is outside any run", *cell.text), "expected 0 to 115 days");
    times[row] += Duration(static_cast<std::int64_t>(since));
  }
  return times;
}

}  // namespace

std::optional<double> parse_coordinate(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool valid = error == std::errc() && end == text.data() + text.size() && std::abs(number) <= kCoordinateMax;
  return valid ? std::optional(number) : std::nullopt;
}

std::vector<AgentTrack> read_track_table(std::string_view text, const Group& group, FileReport& report) {
  const std::vector<Column> columns = track_columns();
  const TableRows rows = read_rows(decoded_text(text), columns, report);
  Table table(rows, columns, report);
  table.require(kTrackX);
  table.require(kTrackY);
  if (const auto* x = table.find(kTrackX), *y = table.find(kTrackY); x->match.unit != y->match.unit)
    throw CellError(y->at, fmt::format("`{}` and `{}` have different units", x->title, y->title),
                    "lengths are not converted");
  const bool timed = table.find(kTrackTime) != nullptr, labelled = table.find(kTrackAgent) != nullptr;
  if (timed && group.agents.count > 1) table.require(kTrackAgent);
  const std::vector<Time> times = track_times(table);
  std::map<std::string, std::map<Time, Point2>> places;
  std::vector<std::string> labels;
  for (std::size_t row = 0; row < table.size(); row++) {
    const std::string label = labelled ? *track_cell(table, row, kTrackAgent).text : std::to_string(timed ? 0 : row);
    const Point2 place{track_coordinate(table, row, kTrackX), track_coordinate(table, row, kTrackY)};
    if (!places.contains(label)) labels.push_back(label);
    if (places[label].try_emplace(times[row], place).first->second != place)
      throw CellError(table.place(row), fmt::format("the agent `{}` is in two places at once", label),
                      timed ? "expected one row for each agent and time" : "a track needs the column `time`");
  }
  if (labels.size() != group.agents.count)
    throw TableError(fmt::format("the table has {}, but `{}` has `count: {}`", counted(labels.size(), "agent"),
                                 group.name, group.agents.count));
  std::ranges::stable_sort(labels, natural_before);
  std::vector<AgentTrack> tracks;
  bool renamed = false;
  for (const std::string& label : labels) {
    renamed |= label != std::to_string(tracks.size()) && label != fmt::format("{}[{}]", group.name, tracks.size());
    std::vector<Waypoint>& points = tracks.emplace_back().points;
    points.push_back({kStartOfRun, places[label].begin()->second});
    for (const auto& [time, place] : places[label])
      if (time > kStartOfRun) points.push_back({time, place});
  }
  if (renamed)
    report.notes.push_back(
        fmt::format("the labels become agents in sorted order, from `{1}` as {0}[0] to `{2}` as {0}[{3}]", group.name,
                    labels.front(), labels.back(), labels.size() - 1));
  table.report_columns();
  return tracks;
}

}  // namespace conclave

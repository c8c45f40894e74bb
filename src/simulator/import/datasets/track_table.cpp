#include "simulator/import/datasets/track_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <string>

#include "core/text/natural_order.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/tables/row_labels.hpp"
#include "simulator/import/tables/spoken_label.hpp"
#include "simulator/import/tables/table.hpp"

namespace conclave {

namespace {

enum TrackColumn : std::uint8_t { kTrackAgent, kTrackTime, kTrackX, kTrackY };

constexpr Duration kTrackSpanMax = std::chrono::years(100);

/// A table of `tracks` has more rows than agents. Only there do the rarer titles stand for the agent and the time.
std::vector<Column> track_columns(const TrackChoice& choice, bool tracks) {
  std::vector<Column> all{
      {.name = "agent",
       .titles = {"agent", "node", "robot", "vehicle", "agent id", "node id", "robot id", "vehicle id"},
       .fallbacks = {"id", "name", "track id", "trajectory id", "person id", "pedestrian id", "pers id", "ped id",
                     "device id", "object id"},
       .chosen = choice.columns.agent,
       .ordered = true},
      {.name = "time",
       .kind = QuantityKind::duration,
       .titles = {"time", "t", "timestamp"},
       .fallbacks = {"timestep time", "sim time", "datetime", "ts"},
       .chosen = choice.columns.time,
       .unit_option = "time_unit",
       .default_unit = "s",
       .instants = true}};
  if (choice.time_unit) all[kTrackTime].option_unit = static_cast<std::uint64_t>(choice.time_unit->count());
  if (!tracks) {
    all[kTrackAgent].fallbacks.resize(2);
    all[kTrackTime].fallbacks.clear();
  }

  for (const std::string axis : {"x", "y"}) {
    Column& column = all.emplace_back(Column{.name = axis,
                                             .kind = QuantityKind::amount,
                                             .titles = {axis, "pos " + axis, "position " + axis},
                                             .fallbacks = {axis + " m", axis + "/m", axis + "/cm"},
                                             .chosen = axis == "x" ? choice.columns.x : choice.columns.y,
                                             .identifies_header = axis == "x",
                                             .nested = true});
    for (const char* word : {"pos", "position", "location", "coord", "coordinate", "center", "vehicle", "person"})
      column.fallbacks.insert(column.fallbacks.end(), {word + axis, axis + word});
  }

  for (Column& column : all) column.option = choice_option(column.name);
  for (const TrackColumn optional : {kTrackAgent, kTrackTime})
    if (all[optional].chosen == kNoColumn) all[optional] = {.name = all[optional].name, .option = all[optional].option};
  return all;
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

/// Dates and Unix times count from the earliest, which `where` does not change. So groups can share a file.
WideCount track_origin(const Table::Instants& read) {
  std::optional<WideCount> earliest;
  for (const std::optional<WideCount>& time : read.times)
    if (time && (!earliest || time < earliest)) earliest = time;
  return read.absolute ? earliest.value_or(0) : 0;
}

Time track_time(Table& table, std::size_t row, const Table::Instants& times, WideCount origin) {
  const Table::Cell cell = track_cell(table, row, kTrackTime);
  const WideCount since = times.times[row].value_or(-1) - origin;
  // A long period between dates is no sign of a wrong unit.
  if (since < 0 || since > (times.absolute ? kTrackSpanMax : kLongestDuration).count())
    throw CellError(cell.at, fmt::format("the time `{}` is outside any run", *cell.text), "expected 0 to 115 days");
  return kStartOfRun + Duration(static_cast<std::int64_t>(since));
}

void check_track_columns(const Table& table, const Group& group, FileReport& report) {
  const bool tracks = table.size() > group.agents.count;
  std::vector<std::size_t> needed{kTrackX, kTrackY};
  if (table.column(kTrackAgent).chosen || (group.agents.count > 1 && (tracks || table.find(kTrackTime))))
    needed.push_back(kTrackAgent);
  if (table.column(kTrackTime).chosen || tracks) needed.push_back(kTrackTime);
  for (const std::size_t column : needed)  // surplus rows without times can also be a wrong `count`
    if (column >= kTrackX || table.column(column).chosen || table.find(kTrackTime)) table.require(column, needed);

  const Table::Source &x = *table.find(kTrackX), &y = *table.find(kTrackY);
  if (x.match.unit != y.match.unit)
    throw CellError(y.at, fmt::format("`{}` and `{}` have different units", x.title, y.title),
                    "lengths are not converted");
  if (title_has(x.title, {"lon", "lng", "long", "longitude", "lat", "latitude"}))
    report.notes.emplace_back("degrees are read as lengths on a plane; project them to get true distances");
}

using PlacesByLabel = std::map<std::string, std::map<Time, Point2>>;

/// Reads the places of each label. It allows for gaps, and for clocks that are coarser than the samples.
PlacesByLabel read_track_rows(Table& table, std::optional<WideCount> origin, FileReport& report) {
  const bool timed = table.find(kTrackTime) != nullptr, labelled = table.find(kTrackAgent) != nullptr;
  const Table::Instants times = table.instants(kTrackTime);
  if (!origin) origin = track_origin(times);

  PlacesByLabel places;
  std::map<std::string, std::string> spellings;  // The first spelling of each label stands for all.
  std::map<std::string, std::string> spoken;
  std::size_t gaps = 0, repeated = 0;
  for (std::size_t row = 0; row < table.size(); row++) {
    const bool gap = timed && !table.cell(row, kTrackX).has_value() && !table.cell(row, kTrackY).has_value();
    gaps += gap;
    if (gap) continue;

    const std::string written = labelled ? *track_cell(table, row, kTrackAgent).text : std::to_string(timed ? 0 : row);
    const auto [spelling, is_new] = spellings.try_emplace(label_key(written), written);
    const std::string& label = spelling->second;
    if (const std::string& first = is_new ? spoken.try_emplace(label_as_spoken(label), label).first->second : label;
        first != label)
      throw CellError(table.place(row), fmt::format("`{}` and `{}` may be one agent or two", first, label),
                      "spell them alike, or rename one");

    const Point2 place{track_coordinate(table, row, kTrackX), track_coordinate(table, row, kTrackY)};
    const Time time = timed ? track_time(table, row, times, *origin) : kStartOfRun;
    if (places[label].try_emplace(time, place).first->second == place) continue;

    const std::string problem = fmt::format("the agent `{}` is in two places at once", label);
    if (!timed || !labelled)
      throw CellError(table.place(row), problem,
                      fmt::format("name a further column, as in `columns: {{ {} }}`; {}",
                                  timed ? "agent: TITLE" : "time: TITLE (40ms)", table.other_titles()));
    if (repeated++ == 0)
      report.warnings.push_back(fmt::format("line {}: {}; of rows with one agent and time, the first counts",
                                            table.place(row).line, problem));
  }

  report.drop(gaps, "no position");
  report.drop(repeated, "a second place at one time");
  if (gaps > 0)
    report.notes.push_back(fmt::format("rows without a position are skipped: {} of {}", gaps, table.size()));
  return places;
}

}  // namespace

std::optional<double> parse_coordinate(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool valid = error == std::errc() && end == text.data() + text.size() && std::abs(number) <= kCoordinateMax;
  return valid ? std::optional(number) : std::nullopt;
}

namespace {

ParseKey key_of_tracks(std::string_view reader, std::string_view text, const TrackChoice& choice) {
  const auto& [titles, where, time_unit] = choice;
  const auto& [label, time, x, y] = titles;
  return {reader, text, label, time, x, y, where, time_unit};
}

/// Returns the origin of the times of all rows, so that all selections from a file share one time axis.
WideCount origin_of_all_tracks(std::string_view plain, TrackChoice choice, bool has_waypoints) {
  choice.where.clear();
  ParseKey key = key_of_tracks("origin of tracks", plain, choice);
  key.add(has_waypoints);

  return parse_once(key, [&] {
    const std::vector<Column> columns = track_columns(choice, has_waypoints);
    FileReport ignored;
    return track_origin(Table(read_rows(plain, columns, ignored), columns, ignored).instants(kTrackTime));
  });
}

std::vector<AgentTrack> parse_track_table(std::string_view text, const Group& group, FileReport& report,
                                          const TrackChoice& choice) {
  const std::string plain = decoded_text(text);
  const TableRows rows = read_rows(plain, track_columns(choice, true), report, choice.where);
  if (rows.rows.empty()) throw TableError("there are no rows below the header");

  const bool has_waypoints = rows.rows.size() > group.agents.count;
  const std::vector<Column> columns = track_columns(choice, has_waypoints);
  Table table(rows, columns, report);
  check_track_columns(table, group, report);

  std::optional<WideCount> origin;
  if (!choice.where.empty()) origin = origin_of_all_tracks(plain, choice, has_waypoints);
  PlacesByLabel places = read_track_rows(table, origin, report);
  if (places.size() != group.agents.count)
    throw TableError(
        fmt::format("the table has {}, but `{}` has `count: {}`; set `count`, select rows with `where`, or name "
                    "columns, as in `columns: {{ agent: TITLE, time: TITLE }}`; {}",
                    counted(places.size(), "agent"), group.name, group.agents.count, table.other_titles()));

  std::vector<std::string> labels;
  for (const auto& [label, waypoints] : places) labels.push_back(label);
  std::ranges::stable_sort(labels, natural_before);
  std::vector<AgentTrack> tracks;
  bool renamed = false, cut = false;
  for (const std::string& label : labels) {
    renamed |= label != std::to_string(tracks.size()) && label != fmt::format("{}[{}]", group.name, tracks.size());
    std::vector<Waypoint>& points = tracks.emplace_back().points;
    points.push_back({kStartOfRun, places[label].begin()->second});
    for (const auto& [time, place] : places[label])
      if (time > kStartOfRun) points.push_back({time, place});

    if (points.back().time <= kStartOfRun + kLongestDuration) continue;
    tracks.back().stop(kStartOfRun + kLongestDuration);
    cut = true;
  }

  if (cut) report.notes.emplace_back("the tracks are cut off after 115 days, which no run exceeds");
  if (renamed)
    report.notes.push_back(
        fmt::format("the labels become agents in sorted order, from `{1}` as {0}[0] to `{2}` as {0}[{3}]", group.name,
                    labels.front(), labels.back(), labels.size() - 1));
  table.report_columns();
  return tracks;
}

}  // namespace

std::vector<AgentTrack> read_track_table(std::string_view text, const Group& group, FileReport& report,
                                         const TrackChoice& choice) {
  ParseKey key = key_of_tracks("tracks", text, choice);
  key.add(group.name, group.agents.count);

  Diagnostics none;  // This reader throws its errors.
  return parse_once(key, {none, report},
                    [&](const TableMessages& own) { return parse_track_table(text, group, own.report, choice); });
}

}  // namespace conclave

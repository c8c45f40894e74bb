#include "simulator/import/datasets/round_trip_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/diagnostics.hpp"
#include "core/text/text_forms.hpp"
#include "core/text/utf8.hpp"
#include "core/units.hpp"
#include "simulator/import/graphs/edge_table.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/tables/column_unit.hpp"
#include "simulator/import/tables/row_labels.hpp"
#include "simulator/import/tables/sheet_caption.hpp"
#include "simulator/import/tables/sheet_matrix.hpp"
#include "simulator/import/tables/sheet_numbers.hpp"
#include "simulator/import/tables/table_rows.hpp"

namespace conclave {

namespace {

/// The cell above the row labels may also end with its unit: `us`, `rtt_us`, `RTT in us`.
std::string corner_time_unit(const std::string& title) {
  const std::string unit = unit_stated_by("_" + title, QuantityKind::duration, false);
  const bool is_country = unit == "US" && !is_about_time(title);
  const bool is_minimum = folded(unit) == "min" && split_title(title).unit.empty();
  return is_country || is_minimum ? "" : unit;
}

class RoundTripReader {
 public:
  explicit RoundTripReader(Sheet sheet)
      : numbers_(sheet.separator, out_.report), matrix_(read_matrix(std::move(sheet), {.square = true}, out_.report)) {}

  RoundTripTable read(const std::vector<std::string>& selected) {
    if (matrix_.rows.empty() || matrix_.columns.empty())
      throw TableError("there is no row of round-trip times, such as `Tokyo, 1.2, 230.5`");

    choose_columns();
    for (const SheetRow& row : matrix_.rows)
      for (std::size_t to = 0; to < regions_in(row); to++) numbers_.learn(row.cells[columns_[to]], row.line);
    numbers_.check_totals(matrix_.rows, columns_, out_.report.notes);

    read_names();
    for (std::size_t i = 0; i < labels_.size() && !by_position_; i++) add_region_of_row(i, !selected.empty());
    times_.resize(out_.names.size());
    for (std::size_t i = 0; i < matrix_.rows.size(); i++) read_row(matrix_.rows[i], region_of_row(i));

    report_columns();
    convert_to_round_trips(times_, corner(), captions(), out_.report);
    select_regions(selected, times_, out_);
    complete_round_trips(times_, out_);
    return std::move(out_);
  }

 private:
  using Time = std::optional<Duration>;

  /// Columns without a title are ignored, but a number beyond the header shows that its row is shifted.
  void choose_columns() {
    for (const std::size_t column : matrix_.columns) {
      if (matrix_.has_header() && matrix_.header.cell(column).empty()) {
        out_.report.unused.push_back(matrix_.header.title(column));
      } else {
        columns_.push_back(column);
      }
    }
    if (columns_.empty()) throw TableError(fmt::format("line {}: the header names no region", matrix_.header.line));

    const std::size_t titles = matrix_.header.cells.size();
    for (const SheetRow& row : matrix_.rows) {
      if (matrix_.has_header() && scan_number(row.cell(titles))) throw surplus_cells(row, titles, "header");
    }
  }

  std::size_t regions_in(const SheetRow& row) const {
    return static_cast<std::size_t>(std::lower_bound(columns_.begin(), columns_.end(), row.cells.size()) -
                                    columns_.begin());
  }

  std::string corner() const { return matrix_.label_column ? matrix_.header.cell(*matrix_.label_column) : ""; }

  std::vector<SheetRow> captions() const {
    std::vector<SheetRow> texts = matrix_.preamble;
    texts.push_back({matrix_.header.line, {corner()}});
    texts.insert(texts.end(), matrix_.notes.begin(), matrix_.notes.end());
    return texts;
  }

  /// The text in brackets that all titles share, unless it belongs to the names of the regions.
  std::string unit_of_all_titles() const {
    const std::string text = split_title(matrix_.header.cell(columns_.front())).unit;
    const auto has_it = [&](std::size_t column) { return split_title(matrix_.header.cell(column)).unit == text; };
    const bool is_in_names = std::ranges::count(labels_, matrix_.header.cell(columns_.front())) > 0 || text == "US";
    return columns_.size() > 1 && !is_in_names && std::ranges::all_of(columns_, has_it) ? text : "";
  }

  bool has_number_without_unit() const {
    for (const SheetRow& row : matrix_.rows)
      for (std::size_t to = 0; to < regions_in(row); to++)
        if (units_[to].empty() && is_number(row.cells[columns_[to]])) return true;
    return false;
  }

  /// The unit in the corner cell or in the text around the table; milliseconds if there is none.
  std::string table_unit() {
    const std::string in_corner = corner_time_unit(corner());
    const std::vector<SheetRow> texts = captions();
    // The corner may be a label such as `region`, so only the words after one for a time count.
    const Column times{
        .kind = QuantityKind::duration, .words = {"rtt", "ping", "trip", "latency", "delay"}, .chosen = corner()};
    const auto unknown_word = is_about_time(corner()) ? unknown_title_word(times, corner(), in_corner) : UnknownWord();

    const bool is_in_corner = !in_corner.empty() || (!unknown_word.text.empty() && unit_of_all_titles().empty());
    const std::size_t column = is_in_corner ? matrix_.label_column.value_or(0) : columns_.front();
    const ResolvedUnit unit = resolve_unit({.title = matrix_.header.cell(column),
                                            .at = cell_place(matrix_.header, column),
                                            .written = in_corner.empty() ? unit_of_all_titles() : in_corner,
                                            .unknown_word = is_in_corner ? unknown_word : UnknownWord(),
                                            .may_be_remark = true,
                                            .captions = texts,
                                            .first_data_line = matrix_.rows[0].line,
                                            .default_unit = "ms"});
    if (!unit.warning.empty()) out_.report.warnings.push_back(unit.warning);
    return unit.text;
  }

  /// Reports one entry for each run of columns with the same unit.
  void report_columns() {
    for (std::size_t first = 0, last = 0; first < units_.size(); first = ++last) {
      while (last + 1 < units_.size() && units_[last + 1] == units_[first]) last++;
      const std::string titles = out_.names[first] + (last > first ? " … " + out_.names[last] : "");
      out_.report.columns.push_back({titles, "round-trip time", units_[first]});
    }
  }

  void read_names() {
    for (const SheetRow& row : matrix_.rows)
      if (matrix_.label_column) labels_.push_back(row.cell(*matrix_.label_column));
    units_.resize(columns_.size());
    if (matrix_.has_header()) read_titles();
    if (has_number_without_unit()) std::ranges::replace(units_, std::string(), table_unit());

    const bool named_by_titles = matrix_.has_header() && !counts_up(out_.names);
    const auto has_column = [&](const std::string& label) { return regions_.contains(label_key(label)); };
    by_position_ = !matrix_.has_header() || labels_.empty() ||
                   (std::none_of(labels_.begin(), labels_.end(), has_column) && counts_up(labels_) == named_by_titles);
    if (!by_position_) return;

    if (matrix_.rows.size() != columns_.size())
      throw TableError(
          fmt::format("line {}: the table has {} rows of times and {} columns; without the same names on rows "
                      "and columns, it must be square",
                      matrix_.rows[0].line, matrix_.rows.size(), columns_.size()));
    if (!named_by_titles && !labels_.empty()) {
      out_.names.clear();
      regions_.clear();
      for (std::size_t i = 0; i < labels_.size(); i++) add_name(labels_[i], matrix_.rows[i].line, "rows");
    } else if (!matrix_.has_header()) {
      for (std::size_t i = 0; i < columns_.size(); i++) out_.names.push_back(std::to_string(i));
      out_.report.warnings.push_back(
          fmt::format("the table has no names, so its regions are numbered 0 to {}", columns_.size() - 1));
    }
  }

  /// A title is a row label, perhaps with a unit or in another letter case.
  void read_titles() {
    std::map<std::string, std::string> by_key;
    for (const std::string& label : labels_) by_key.emplace(label_key(label), label);
    for (std::size_t i = 0; i < columns_.size(); i++) {
      std::string name = matrix_.header.cell(columns_[i]);
      if (std::string unit = bracketed_time_unit(name); !unit.empty() && !by_key.contains(label_key(name))) {
        units_[i] = std::move(unit);
        name = split_title(name).name;
      }

      const auto label = by_key.find(label_key(name));
      add_name(label == by_key.end() ? name : label->second, matrix_.header.line, "columns");
    }
  }

  void add_name(const std::string& name, std::size_t line, std::string_view source) {
    if (!regions_.emplace(label_key(name), out_.names.size()).second)
      throw TableError(fmt::format("line {}: there are two {} `{}`", line, source, name));
    out_.names.push_back(name);
  }

  std::size_t region_of_row(std::size_t index) const {
    const SheetRow& row = matrix_.rows[index];
    if (by_position_) {
      if (index > 0 && regions_in(row) < regions_in(matrix_.rows[index - 1]))
        throw TableError(
            fmt::format("line {}: the row is shorter than the one above it; write `-` for missing times", row.line));
      return index;
    }
    return regions_.at(label_key(labels_[index]));
  }

  /// A region needs no column. But a label that is close to a column without a row is probably misspelt.
  void add_region_of_row(std::size_t index, bool selected) {
    const std::string& label = labels_[index];
    if (regions_.contains(label_key(label))) return;

    const std::string problem = fmt::format("line {}: no column is called `{}`", matrix_.rows[index].line, label);
    const std::string near = nearest(label, out_.names);
    if (!selected && !near.empty() && std::ranges::count(labels_, near) == 0)
      throw TableError(
          fmt::format("{}; did you mean `{}`? If they differ, list the regions in `names`", problem, near));
    if (!selected) out_.report.warnings.push_back(problem + ", so this region has only the times of its row");
    add_name(label, matrix_.rows[index].line, "rows");
  }

  void read_row(const SheetRow& row, std::size_t from) {
    std::vector<Time>& times = times_[from];
    if (!times.empty())
      warn_once("repeated",
                fmt::format("line {}: a second row `{}` replaces the times of the first", row.line, out_.names[from]));

    times.resize(std::max(times.size(), regions_in(row)));
    for (std::size_t to = 0; to < regions_in(row); to++) {
      const std::string& cell = row.cells[columns_[to]];
      if (is_infinite(cell) && from != to)
        warn_once("infinite", fmt::format("line {}: `{}` from `{}` to `{}` is treated as a missing time", row.line,
                                          cell, out_.names[from], out_.names[to]));
      if (!is_missing(cell) && !is_infinite(cell)) times[to] = read_time(cell, row.line, from, to);
    }
  }

  Duration read_time(const std::string& cell, std::size_t line, std::size_t from, std::size_t to) {
    std::string problem;
    try {
      Duration time{};
      if (!parse(numbers_.quantity(cell, line, QuantityKind::duration, units_[to]), time)) return time;
      problem = fmt::format("found `{}`, expected a number such as `12.5` or a time such as `900us`", cell);
    } catch (const TableError& error) {
      problem = error.what();
    }
    throw TableError(
        fmt::format("line {}: round-trip time from `{}` to `{}`: {}", line, out_.names[from], out_.names[to], problem));
  }

  void warn_once(std::string_view topic, std::string message) {
    if (warned_.insert(topic).second) out_.report.warnings.push_back(std::move(message));
  }

  RoundTripTable out_;
  SheetNumbers numbers_;
  const SheetMatrix matrix_;
  std::vector<std::size_t> columns_;            ///< the column of each region
  std::vector<std::string> units_;              ///< the unit of each region's column
  std::vector<std::string> labels_;             ///< the label of each row; empty if the table has none
  std::map<std::string, std::size_t> regions_;  ///< the position of each region, by its label_key()
  bool by_position_ = false;                    ///< row i is region i, whatever its label
  std::vector<std::vector<Time>> times_;        ///< the times as [from][to], only as long as the rows of the table
  std::set<std::string_view> warned_;
};

}  // namespace

void convert_to_round_trips(MeasuredRoundTrips& times, const std::string& title, std::span<const SheetRow> captions,
                            FileReport& report) {
  const TimeSpan span = time_span_of(title, captions);
  if (span == TimeSpan::unstated && title_has(title, {"latency", "latencies", "delay"}))
    report.notes.push_back(
        fmt::format("`{}` is read as round-trip times; write `RTT` or `one-way` in the title", title));
  else if (span == TimeSpan::unstated)
    report.notes.emplace_back(
        "the times are read as round trips; write `RTT` or `one-way` in their title, which for a matrix is its first "
        "cell");
  if (span != TimeSpan::one_way) return;

  if (time_span_of(title) != span)
    report.notes.emplace_back(
        "the times are read as one-way latencies, as a caption says; a title with `RTT` overrides that");
  for (FileReport::Column& column : report.columns)
    if (column.read_as == "round-trip time") column.read_as = "latency";
  for (auto& row : times)
    for (std::optional<Duration>& time : row)
      if (time) time = std::min(2 * *time, kLongestDuration);
}

void select_regions(const std::vector<std::string>& names, MeasuredRoundTrips& times, RoundTripTable& table) {
  if (names.empty()) return;
  std::vector<std::size_t> kept;
  for (const std::string& name : names) {
    const auto region = std::ranges::find(table.names, normalised(name, TextForm::composed));
    kept.push_back(static_cast<std::size_t>(region - table.names.begin()));
    if (kept.back() == table.names.size())
      throw TableError(fmt::format("the table has no region `{}`; {}", name, suggestion(name, table.names)));
  }

  MeasuredRoundTrips selected(kept.size());
  for (std::size_t i = 0; i < kept.size(); i++)
    for (const std::size_t to : kept)
      selected[i].push_back(to < times[kept[i]].size() ? times[kept[i]][to] : std::nullopt);
  times = std::move(selected);
  table.names = names;
}

// A zero means "not measured" wherever there is another value to use: half tables are often filled with zeros.
void complete_round_trips(const MeasuredRoundTrips& measured, RoundTripTable& table) {
  const std::vector<std::string>& names = table.names;
  const auto given = [&](std::size_t from, std::size_t to) {
    return to < measured[from].size() ? measured[from][to] : std::nullopt;
  };

  bool warned = false;
  for (std::size_t from = 0; from < names.size(); from++) {
    std::vector<Duration>& times = table.round_trips.emplace_back(names.size());
    Duration nearest = kRoundTripWithin;
    for (std::size_t to = 0; to < times.size(); to++) {
      if (to == from) continue;
      if (!given(from, to) && !given(to, from))
        throw TableError(fmt::format("there is no round-trip time between `{}` and `{}`", names[from], names[to]));
      const Duration there = given(from, to).value_or(Duration()), back = given(to, from).value_or(Duration());
      times[to] = std::min(there, back) > Duration() ? (there + back) / 2 : std::max(there, back);
      if (times[to] == Duration() && !std::exchange(warned, true))
        table.report.warnings.push_back(
            fmt::format("the round-trip time between `{}` and `{}` is 0", names[from], names[to]));
      nearest = std::min(nearest, times[to]);
    }

    const Duration within = given(from, from).value_or(Duration());
    times[from] = within > Duration() ? within : nearest;
  }
}

namespace {

RoundTripTable parse_round_trips(std::string_view text, const RoundTripChoice& choice) {
  if (holds_json(decoded_text(text)))
    throw TableError(
        "the file is in the format JSON; expected a table with a row of round-trip times for each region or each pair");

  Sheet sheet = read_edge_sheet(text, choice.columns);
  if (has_edge_titles(sheet) || choice.columns.from || choice.columns.to)
    return read_round_trip_rows(std::move(sheet), choice);
  if (choice.columns.latency || !choice.where.empty())
    throw TableError("`columns` and `where` need the columns `from` and `to`; in a matrix, `names` selects regions");
  return RoundTripReader(std::move(sheet)).read(choice.names);
}

}  // namespace

RoundTripTable read_round_trips(std::string_view text, const RoundTripChoice& choice) {
  const auto& [columns, where, names] = choice;
  const auto& [from, to, latency, bandwidth, loss] = columns;
  return parse_once(ParseKey("round trips", text, from, to, latency, bandwidth, loss, where, names),
                    [&] { return parse_round_trips(text, choice); });
}

}  // namespace conclave

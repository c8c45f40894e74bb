#include "simulator/import/tables/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/units.hpp"
#include "simulator/import/tables/sheet_caption.hpp"

namespace conclave {

namespace {

/// Gives the cell's position to the errors of `read`.
template <class Read>
auto at_cell(const Table::Cell& cell, const Read& read) {
  constexpr std::size_t kProblemBytesMax = 400;
  try {
    return read();
  } catch (const TableError& error) {
    throw CellError(cell.at, cut_off(error.what(), kProblemBytesMax));
  }
}

/// Returns a unit to show in a hint, or an empty text for a kind that needs none.
std::string_view example_unit(QuantityKind kind) {
  switch (kind) {
    case QuantityKind::duration: return "s";
    case QuantityKind::size: return "B";
    case QuantityKind::bandwidth: return "Mbps";
    case QuantityKind::speed: return "f";
    default: return {};
  }
}

std::string with_title(std::string option, std::string_view title) {
  return option.replace(option.find("{}"), 2, title);
}

/// Returns the name of a unit: `ms` for one millisecond, and `100ms` for a hundred.
std::string unit_text(QuantityKind kind, std::uint64_t unit) {
  const std::string written =
      kind == QuantityKind::duration ? text(Duration(static_cast<std::int64_t>(unit))) : text(ByteCount{unit});
  return written.size() > 1 && written[0] == '1' && is_letter(written[1]) ? written.substr(1) : written;
}

std::string smallest_unit_text(QuantityKind kind, std::uint64_t count) {
  return ScaledUnit{kind == QuantityKind::duration ? "ns" : "B", count}.text();
}

/// `Latency in ms` is not about a column `time`, if the table has a column `latency` too.
bool is_about_other_column(const SheetRow& caption, const SheetRow& header, std::size_t own) {
  constexpr std::size_t kComparedMax = 100;
  const std::string text = caption_text(caption);
  const auto is_named = [&](std::size_t i) {
    const std::string key = split_unit(header.cell(i), QuantityKind::duration).key;
    return title_has(text, {key});
  };

  if (caption_units(text).empty() || is_named(own)) return false;
  for (std::size_t i = 0; i < std::min(header.cells.size(), kComparedMax); i++)
    if ((is_about_time(header.cells[i]) || title_has(header.cells[i], {"duration", "elapsed", "jitter", "ttft"})) &&
        is_named(i))
      return true;
  return false;
}

/// A spreadsheet saves a date without a format as its days since 1900. Read as seconds, such times have fractions, and
/// are close together compared with their size.
bool may_be_serial_dates(std::span<const std::optional<WideCount>> times) {
  constexpr WideCount kSecondNs = 1'000'000'000;
  constexpr WideCount kFirst = 30'000 * kSecondNs, kLast = 60'000 * kSecondNs;  // These are the years 1982 and 2064.
  WideCount earliest = kLast, latest = kFirst;
  bool has_fractions = false;
  for (const std::optional<WideCount>& time : times) {
    if (!time) continue;
    if (*time < kFirst || *time > kLast) return false;
    earliest = std::min(earliest, *time);
    latest = std::max(latest, *time);
    has_fractions = has_fractions || *time % kSecondNs != 0;
  }
  return has_fractions && latest - earliest < earliest / 10;
}

std::string first_value(std::span<const SheetRow> rows, std::size_t column) {
  constexpr std::size_t kSearchedRows = 200;
  for (const SheetRow& row : rows.first(std::min(rows.size(), kSearchedRows)))
    if (!is_missing(row.cell(column))) return row.cells[column];
  return {};
}

/// Matches titles like match_title(). A column that is chosen by its position is compared only with the title there,
/// so that a table with a declared column for each title takes linear time.
class TitleMatcher {
 public:
  TitleMatcher(std::span<const Column> columns, bool has_positions) : columns_(columns), has_positions_(has_positions) {
    for (std::size_t i = 0; i < columns.size(); i++) {
      const std::optional<std::size_t> position =
          has_positions ? chosen_position(columns[i].chosen.value_or("")) : std::nullopt;
      if (position) {
        by_position_.emplace(*position, i);
      } else {
        by_title_.push_back(i);
      }
    }
  }

  std::vector<ColumnMatch> match(const std::string& title, std::size_t position) const {
    if (by_position_.empty())
      return match_title(columns_, title, has_positions_ ? std::optional(position) : std::nullopt);

    std::vector<std::size_t> numbers = by_title_;
    for (auto [next, last] = by_position_.equal_range(position); next != last; ++next) numbers.push_back(next->second);
    std::vector<Column> candidates;
    candidates.reserve(numbers.size());
    for (const std::size_t number : numbers) candidates.push_back(columns_[number]);

    std::vector<ColumnMatch> matches = match_title(candidates, title, position);
    for (ColumnMatch& each : matches) each.column = numbers[each.column];
    return matches;
  }

 private:
  const std::span<const Column> columns_;
  const bool has_positions_;
  std::multimap<std::size_t, std::size_t> by_position_;
  std::vector<std::size_t> by_title_;
};

}  // namespace

bool Table::Cell::has_value() const {
  return text && !is_missing(*text) && *text != "None" && *text != "null" && *text != "NULL" && *text != "Null";
}

Table::Table(const TableRows& rows, std::span<const Column> columns, FileReport& report, TableRules rules)
    : rows_(rows),
      columns_(columns),
      report_(report),
      rules_(rules),
      numbers_(rows.separator, report),
      sources_(columns.size()) {
  bind_titles();
  if (!rows_.is_sheet()) {
    numbers_.learn("0.5", 0);  // JSON has decimal points
    return;
  }
  check_numbers();
  check_widths();
}

void Table::bind_titles() {
  const SheetRow& header = rows_.header;
  std::set<std::size_t> indices;
  for (std::size_t i = 0; i < header.cells.size(); i++) indices.insert(i);
  for (const Column& column : columns_) {
    const std::optional<std::size_t> index = column.chosen ? chosen_position(*column.chosen) : std::nullopt;
    const auto reaches = [&](const SheetRow& row) { return index && *index < row.cells.size(); };
    if (index && !indices.contains(*index) && std::ranges::any_of(rows_.rows, reaches)) indices.insert(*index);
  }

  const TitleMatcher matcher(columns_, rows_.is_sheet());
  for (const std::size_t i : indices) {
    const std::string& title = header.cell(i);
    const SheetRow& first = header.cells.empty() ? rows_.rows.front() : header;
    for (ColumnMatch& match : matcher.match(title, i)) {
      const Column& column = columns_[match.column];
      const std::string below = unit_in_cell(rows_.units.cell(i));
      const bool chosen_unit = column.chosen && *column.chosen != title && !split_title(*column.chosen).unit.empty();
      if (!chosen_unit && !below.empty() && (match.unit.empty() || standard_unit(column.kind, below)))
        match.unit = below;
      std::vector<Source>& sources = sources_[match.column];
      sources.push_back(
          {i, std::move(match), header.title(i), rows_.is_sheet() ? cell_place(first, i) : rows_.title_places[i]});
    }
  }

  for (std::vector<Source>& sources : sources_)
    std::ranges::stable_sort(sources, std::greater(), [](const Source& source) { return source.match.rank; });
}

/// A point in an unread column may belong to an address or a date, so only a single one between tabs counts.
void Table::check_numbers() {
  std::vector<std::size_t> numeric;
  for (std::size_t i = 0; i < columns_.size(); i++)
    if (find(i) && columns_[i].kind != QuantityKind::text && !columns_[i].instants) numeric.push_back(find(i)->index);

  for (const SheetRow& row : rows_.rows) {
    for (const std::size_t index : numeric) numbers_.learn(row.cell(index), row.line);
    if (numeric.empty() || !rules_.any_column_shows_mark) continue;
    for (const std::string& cell : row.cells)
      if (cell.find(',') != std::string::npos || (rows_.separator == '\t' && std::ranges::count(cell, '.') == 1))
        numbers_.learn(cell, row.line);
  }

  numbers_.check_totals(rows_.rows, numeric, report_.notes);
}

/// An unquoted separator inside a cell shifts the rest of its row. A surplus number shows that; a surplus text may be
/// a remark.
void Table::check_widths() {
  using SurplusText = TableRules::SurplusText;
  const std::vector<SheetRow>& rows = rows_.rows;
  if (rows.empty()) return;

  const bool titled = !rows_.header.cells.empty();
  const std::size_t width = (titled ? rows_.header : rows.front()).cells.size();
  bool has_quantities = false;
  for (std::size_t i = 0; i < columns_.size(); i++) {
    if (find(i) && find(i)->index >= width) return;
    has_quantities = has_quantities || (find(i) && columns_[i].kind != QuantityKind::text);
  }

  // Without titles, spaces separate rows of any length.
  if ((!has_quantities && rules_.surplus == SurplusText::note) || (!titled && rows_.separator == ' ' && width > 2))
    return;
  const bool counts_empty = rules_.surplus == SurplusText::warn &&
                            std::ranges::any_of(rows, [&](const SheetRow& row) { return row.cells.size() == width; });

  bool reported = false;
  for (const SheetRow& row : rows) {
    if ((counts_empty ? row.cells.size() : row.width()) <= width) continue;
    const CellError error = surplus_cells(row, width, titled ? "header" : "first row");
    if (scan_number(row.cell(width)) || rules_.surplus == SurplusText::reject) throw CellError(error);
    std::vector<std::string>& texts = rules_.surplus == SurplusText::warn ? report_.warnings : report_.notes;
    if (!std::exchange(reported, true))
      texts.push_back(fmt::format("line {}: {}; {}", row.line, error.problem, error.hint));
  }
}

const Table::Source* Table::find(std::size_t column) const {
  return sources_[column].empty() ? nullptr : &sources_[column].front();
}

Location Table::place(std::size_t row) const {
  return rows_.is_sheet() ? cell_place(rows_.rows[row], 0) : rows_.row_places[row];
}

const char* Table::noun() const {
  return rows_.is_sheet() ? "column" : format() == TableRows::Format::spans ? "attribute" : "field";
}

CellError Table::two_titles(const Source& first, const Source& second, Location at) const {
  const Column& column = columns_[first.match.column];
  return {at, fmt::format("both `{}` and `{}` can be meant as `{}`", first.title, second.title, column.name),
          column.option.empty() || first.title == second.title
              ? "rename one of them"
              : fmt::format("choose one, as in `{}`", with_title(column.option, first.title))};
}

Table::Cell Table::cell(std::size_t row, std::size_t column) {
  const SheetRow& cells = rows_.rows[row];
  Cell found{.at = place(row)};
  for (Source& source : sources_[column]) {
    if (found.source && source.match.rank < found.source->match.rank) break;
    const bool listed = rows_.is_sheet() || source.index < cells.cells.size();
    const Location at = !listed            ? Location{}
                        : rows_.is_sheet() ? cell_place(cells, source.index)
                                           : rows_.places[row][source.index];
    if (at.line == 0) continue;
    if (found.source) throw two_titles(*found.source, source, rows_.is_sheet() ? source.at : at);
    found = {&cells.cell(source.index), at, &source};
    source.read = true;
  }
  return found;
}

void Table::forget(std::size_t column) {
  for (Source& source : sources_[column]) source.read = false;
}

std::string Table::expected_titles(std::size_t column) const {
  constexpr std::size_t kShownMax = 3;
  const Column& declared = columns_[column];
  std::vector<std::string> titles = declared.chosen ? std::vector{*declared.chosen} : declared.titles;
  if (titles.empty()) return fmt::format("for `{}`", declared.name);
  titles.resize(std::min(titles.size(), kShownMax));
  return fmt::format("`{}`", join_text(titles, "` or `"));
}

std::vector<TableRows::Other> Table::unread() const {
  std::set<std::size_t> read;
  for (const std::vector<Source>& sources : sources_)
    for (const Source& source : sources)
      if (source.read) read.insert(source.index);

  std::vector<TableRows::Other> titles = rows_.others;
  for (std::size_t i = 0; i < rows_.header.cells.size(); i++)
    if (!read.contains(i) && !rows_.header.cells[i].empty())
      titles.push_back({rows_.header.cells[i], first_value(rows_.rows, i),
                        rows_.is_sheet() ? cell_place(rows_.header, i) : rows_.title_places[i]});
  std::ranges::stable_sort(titles, {}, &TableRows::Other::at);
  return titles;
}

std::optional<Table::NearTitle> Table::near(std::size_t column) const {
  for (const TableRows::Other& other : unread()) {
    if (columns_[column].count && !columns_[column].chosen && !is_datum(other.first_cell)) continue;  // `request`
    std::string expected = near_title(columns_[column], other.title);
    if (!expected.empty() && (columns_[column].chosen || match_title(columns_, other.title).empty()))
      return NearTitle{other.title, std::move(expected), other.at};
  }
  return std::nullopt;
}

std::string Table::other_titles() const {
  if (rows_.is_sheet() && rows_.header.cells.empty())
    return fmt::format("the table has no header, so its columns are numbered from 1 to {}", rows_.rows.front().width());
  std::vector<std::string> titles;
  for (const TableRows::Other& other : unread()) titles.push_back(other.title);
  return titles.empty() ? "the file has no other" : "the file also has " + listed_names(titles, 60);
}

void Table::require(std::size_t column, std::span<const std::size_t> also) const {
  if (find(column)) return;

  const Column& declared = columns_[column];
  const bool numbered = rows_.is_sheet() && rows_.header.cells.empty();
  const std::string blank = numbered ? "NUMBER" : "TITLE";
  std::string option = declared.option.empty() ? "" : with_title(declared.option, blank);
  for (const std::size_t other : also)
    if (other != column && !find(other))
      option.insert(option.size() - 2, fmt::format(", {}: {}", columns_[other].name, blank));

  const std::optional<NearTitle> close = near(column);
  std::vector<std::string> hints;
  if (close) hints.push_back(declared.chosen ? fmt::format("did you mean `{}`?", close->found) : "correct the title");
  if (!option.empty() && !declared.chosen)
    hints.push_back(fmt::format("{}name it, as in `{}`", close ? "or " : "", option));
  hints.push_back(other_titles());

  throw CellError(close                           ? close->at
                  : rows_.is_sheet() && !numbered ? cell_place(rows_.header, 0)
                                                  : place(0),
                  close && !declared.chosen
                      ? fmt::format("found the {} `{}`, expected `{}`", noun(), close->found, close->expected)
                      : fmt::format("there is no {} {}", noun(), expected_titles(column)),
                  join_text(hints, "; "));
}

CellError Table::missing(std::size_t row, std::size_t column, std::string_view subject) {
  const std::optional<NearTitle> close = rows_.is_sheet() ? std::nullopt : near(column);
  return {cell(row, column).at, fmt::format("{} has no `{}`", subject, columns_[column].name),
          close
              ? fmt::format("found `{}` in line {}; did you mean `{}`?", close->found, close->at.line, close->expected)
              : fmt::format("expected a value in the {} {}", noun(), expected_titles(column))};
}

const ResolvedUnit& Table::unit_of(Source& source) {
  if (source.unit) return *source.unit;
  const Column& column = columns_[source.match.column];

  // A share needs no unit, so the `%` of a caption may belong to any other column.
  std::vector<SheetRow> captions;
  for (const SheetRow& caption : rows_.captions)
    if (column.kind != QuantityKind::probability && !is_about_other_column(caption, rows_.header, source.index))
      captions.push_back(caption);

  const ResolvedUnit& unit = source.unit.emplace(
      resolve_unit({.kind = column.kind,
                    .title = source.title,
                    .at = source.at,
                    .written = source.match.unit,
                    .unknown_word = source.match.unknown_word,
                    .counts_steps = column.kind == QuantityKind::duration && !column.unit_option.empty(),
                    .option_unit = column.option_unit ? smallest_unit_text(column.kind, *column.option_unit) : "",
                    .option_is_first = column.option_unit_first,
                    .captions = captions,
                    .first_data_line = rows_.rows.front().line,
                    .default_unit = column.default_unit}));
  source.unit_assumed = unit.origin == ResolvedUnit::Origin::assumed;
  if (!unit.warning.empty()) report_.warnings.push_back(unit.warning);
  return unit;
}

std::optional<std::uint64_t> Table::unit_size(Source& source) {
  const std::string& unit = unit_of(source).text;
  const std::optional<std::uint64_t> size = unit_value(columns_[source.match.column].kind, unit);
  if (!size && !unit.empty())
    throw CellError(source.at, fmt::format("the unit `{}` of `{}` is out of range", unit, source.title));
  return size;
}

CellError Table::lacks_unit(const Cell& cell) const {
  constexpr std::size_t kQuotedMax = 60;
  const Column& column = columns_[cell.source->match.column];
  const std::string_view unit = example_unit(column.kind);
  return {cell.at, fmt::format("`{}` lacks its unit", cut_off(*cell.text, kQuotedMax)),
          fmt::format("give the unit in the column header, as in `{} ({})`, or in each cell{}", column.name, unit,
                      column.unit_option.empty() ? "" : fmt::format(", or set `{}: 1{}`", column.unit_option, unit))};
}

std::string Table::quantity(const Cell& cell) {
  Source& source = *cell.source;
  const QuantityKind kind = columns_[source.match.column].kind;
  const bool plain = is_number(*cell.text), needs_unit = !example_unit(kind).empty();
  const std::string& unit = plain && has_known_units(kind) ? unit_of(source).text : source.match.unit;
  if (plain && source.unit_used.empty()) source.unit_used = unit;
  if (plain && (kind == QuantityKind::number || kind == QuantityKind::integer))
    at_cell({.at = source.at}, [&] { require_plain_title(source.title, source.match.unknown_word); });

  // An amount of any other kind keeps only the unit in its cell.
  std::string written = at_cell(cell, [&] {
    return numbers_.quantity(*cell.text, cell.at.line, kind, kind == QuantityKind::amount ? "" : unit);
  });
  if (needs_unit && written != "0" && is_number(written)) throw lacks_unit(cell);
  return written;
}

std::uint32_t Table::count(const Cell& cell, std::string_view things, std::uint32_t most) {
  const ColumnMatch& title = cell.source->match;
  const bool is_plain = is_whole_number(*cell.text) && title.unit.empty() && !title.unknown_word.is_refused();
  const std::string digits = is_plain ? *cell.text : quantity(cell), shown = cut_off(*cell.text, 60);
  if (!is_whole_number(digits))
    throw CellError(cell.at, fmt::format("found `{}`, expected a whole number of {}, 0 or more", shown, things));

  std::uint32_t value = 0;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), value).ec != std::errc() || value > most)
    throw CellError(cell.at, fmt::format("`{}` is too large; expected at most {} {}", shown, most, things));
  return value;
}

WideCount Table::scaled(const Cell& cell) {
  Source& source = *cell.source;
  const QuantityKind kind = columns_[source.match.column].kind;
  const std::optional<std::uint64_t> unit = is_number(*cell.text) ? unit_size(source) : std::nullopt;
  if (unit && source.unit_used.empty()) source.unit_used = unit_text(kind, *unit);

  const auto value = at_cell(cell, [&] { return scaled_cell(*cell.text, cell.at.line, kind, unit, numbers_); });
  if (!value) throw lacks_unit(cell);
  return *value;
}

TimeColumn Table::time_reader(Source& source) {
  const std::optional<std::uint64_t> unit = source.unit ? unit_size(source) : std::nullopt;
  if (!unit || source.unit->origin != ResolvedUnit::Origin::stated) return {std::nullopt, unit, numbers_, dates_};

  source.unit_used = unit_text(QuantityKind::duration, *unit);
  return {unit, std::nullopt, numbers_, dates_};
}

void Table::learn_dates_of_all_columns() {
  for (std::size_t column = 0; column < columns_.size(); column++) {
    if (!columns_[column].instants || !find(column)) continue;
    for (const SheetRow& row : rows_.rows)
      if (const auto stamp = scan_timestamp(row.cell(find(column)->index)); stamp && stamp->date)
        dates_.learn(*stamp->date);
  }
}

Table::Instants Table::instants(std::size_t column, std::optional<std::size_t> dates) {
  const auto text_of = [&](const Cell& own, std::size_t row) {
    const std::optional<WrittenTimestamp> stamp = dates && find(*dates) ? scan_timestamp(*own.text) : std::nullopt;
    const Cell date = dates && stamp && !stamp->date && !stamp->elapsed ? cell(row, *dates) : Cell{};
    return date.text ? *date.text + " " + *own.text : *own.text;
  };
  const auto is_known = [](const Cell& own) { return own.has_value() && *own.text != "Unknown"; };  // Slurm's word

  // Only plain numbers need a unit, so the brackets of a title above dates can hold anything.
  for (std::size_t row = 0; row < size(); row++)
    if (const Cell own = cell(row, column); is_known(own) && !own.source->unit && is_number(*own.text))
      unit_of(*own.source);

  std::map<std::size_t, TimeColumn> readers;  // by the index of a source
  for (std::size_t row = 0; row < size(); row++) {
    const Cell own = cell(row, column);
    if (!is_known(own)) continue;
    auto reader = readers.find(own.source->index);
    if (reader == readers.end()) reader = readers.emplace(own.source->index, time_reader(*own.source)).first;
    reader->second.learn(text_of(own, row), own.at.line);
  }
  if (std::ranges::any_of(readers, [](const auto& reader) { return reader.second.has_ambiguous_dates(); }))
    learn_dates_of_all_columns();

  Instants found{.times = std::vector<std::optional<WideCount>>(size())};
  std::optional<WideCount> earliest;
  for (std::size_t row = 0; row < size(); row++) {
    const Cell own = cell(row, column);
    if (!is_known(own)) continue;

    TimeColumn& reader = readers.at(own.source->index);
    const std::optional<WideCount> time = at_cell(own, [&] { return reader.read(text_of(own, row), own.at.line); });
    if (!time) throw lacks_unit(own);
    found.times[row] = time;

    if (own.source->unit_used.empty() && reader.inferred_unit())
      own.source->unit_used = unit_text(QuantityKind::duration, reader.inferred_unit().value_or(1));
    if (!earliest || *time < *earliest) {
      earliest = time;
      found.absolute = reader.absolute(*time);
    }
  }

  const Source* source = find(column);
  if (source && source->unit_assumed && !found.absolute && may_be_serial_dates(found.times))
    throw CellError(source->at,
                    fmt::format("the numbers under `{}` may be seconds, or a spreadsheet's dates", source->title),
                    "add `(days)` or `(s)` to the title, set `time_unit`, or write dates as `2024-03-04 10:00:00`");
  return found;
}

void Table::report_columns(std::string_view advice) {
  std::set<std::string> misspelt;
  for (std::size_t i = 0; i < columns_.size(); i++) {
    for (const Source& source : sources_[i])
      if (source.read) report_.columns.push_back({source.title, columns_[i].name, source.unit_used});
    const bool wanted = !find(i) && !columns_[i].instants;
    const std::optional<NearTitle> close = wanted && format() != TableRows::Format::spans ? near(i) : std::nullopt;
    if (!close || std::ranges::count(rules_.redundant, close->found) > 0) continue;
    if (!title_has(close->found, {"mode", "ntasks"}) && misspelt.insert(close->found).second)
      report_.notes.push_back(fmt::format("line {}, column {}: the unknown {} `{}` is ignored; did you mean `{}`?",
                                          close->at.line, close->at.column, noun(), close->found, close->expected));
  }

  std::set<std::string_view> read_titles;
  for (const FileReport::Column& column : report_.columns) read_titles.insert(column.title);
  for (std::size_t i = 0; size() > 0 && i < rows_.rows[0].width(); i++)
    if (rows_.header.cell(i).empty() && !read_titles.contains(rows_.header.title(i)))
      report_.unused.push_back(rows_.header.title(i));

  std::vector<std::string> noted;
  for (const TableRows::Other& other : unread()) {
    if (read_titles.contains(other.title)) continue;
    report_.unused.push_back(other.title);
    const std::string key = title_key(other.title), value = folded(other.first_cell);
    const auto is_end = [&](std::string_view end) { return key.ends_with(title_key(end)); };
    if (misspelt.contains(other.title) || std::ranges::any_of(rules_.redundant, is_end) ||
        title_has(other.title, {"id"}))
      continue;
    if (scan_number(other.first_cell) || scan_timestamp(other.first_cell) || value == "true" || value == "false")
      noted.push_back(other.title);
  }

  if (!noted.empty() && !rows_.log)
    report_.notes.push_back(fmt::format("{}s with values are not read: {}{}", noun(), listed_names(noted), advice));
}

}  // namespace conclave

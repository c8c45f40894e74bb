// Finds the captions, the header and the row of units in a sheet, and selects the rows of a table.

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <set>
#include <utility>

#include "simulator/import/datasets/job_log.hpp"
#include "simulator/import/json_records.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/tables/record_rows.hpp"
#include "simulator/import/tables/row_selector.hpp"
#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/import/tables/table.hpp"
#include "simulator/import/tables/timestamp.hpp"

namespace conclave {

namespace {

constexpr std::size_t kRowsAboveHeaderMax = 200;

bool is_timestamp_cell(const std::string& cell) {
  return scan_timestamp(cell).has_value();
}

struct HeaderCandidate {
  std::set<std::size_t> columns;
  std::size_t score = 0;
};

/// Scores a row as the header. `Date,2024-03-04` above the header is a caption, and names nothing.
HeaderCandidate header_candidate(const SheetRow& row, std::span<const Column> columns) {
  constexpr std::size_t kIdentifyingScore = 100;
  HeaderCandidate candidate;
  if (std::ranges::any_of(row.cells, is_timestamp_cell)) return candidate;
  for (const std::string& cell : row.cells) {
    if (cell.empty() || is_number(cell)) continue;
    for (const ColumnMatch& match : match_title(columns, cell))
      if (candidate.columns.insert(match.column).second)
        candidate.score += columns[match.column].identifies_header ? kIdentifyingScore : 1;
  }
  return candidate;
}

/// `numpy.savetxt` writes its header as a comment. Prose has another number of words than the rows have cells.
void uncomment_header(Sheet& sheet, std::span<const Column> columns) {
  std::vector<SheetRow>& rows = sheet.rows;
  const auto first = std::ranges::find_if_not(rows, &SheetRow::is_comment);
  const std::size_t score = first == rows.end() ? 0 : header_candidate(*first, columns).score;
  if (score > 0 && !holds_data(*first)) return;

  const auto above = static_cast<std::size_t>(first - rows.begin());
  for (std::size_t i = above; i > 0 && above - i < kRowsAboveHeaderMax; i--) {
    SheetRow row = uncommented(rows[i - 1], sheet.separator);
    const bool fits = first == rows.end() || row.width() == first->width() ||
                      (i == above && (sheet.separator != ' ' || row.width() < first->width()));
    if (!fits || header_candidate(row, columns).score <= score) continue;
    rows[i - 1] = std::move(row);
    return;
  }
}

/// Returns the row that names most columns. Among equal rows the first wins, unless it is a caption that merely has a
/// title's word.
std::optional<std::size_t> find_titled_row(std::span<const SheetRow> rows, std::span<const Column> columns) {
  std::optional<std::size_t> best;
  HeaderCandidate most;
  bool data_above = false, data_between = false;
  for (std::size_t i = 0; i < rows.size(); i++) {
    const bool data = holds_data(rows[i]);
    HeaderCandidate candidate = data && (data_above || best) ? HeaderCandidate{} : header_candidate(rows[i], columns);
    const bool after_caption = best && !data_between && candidate.score == most.score &&
                               (candidate.columns == most.columns || rows[i].filled() > rows[*best].filled());
    if (candidate.score > most.score || after_caption) {
      best = i;
      most = std::move(candidate);
      data_between = false;
    } else {
      data_between = data_between || data;
    }
    data_above = data_above || data;
  }
  return best;
}

std::optional<std::size_t> find_untitled_header(std::span<const SheetRow> rows) {
  const auto data = std::ranges::find_if(rows, holds_data);
  if (data == rows.begin()) return std::nullopt;
  const auto header = data == rows.end() ? std::ranges::max_element(rows, {}, &SheetRow::filled) : data - 1;
  return static_cast<std::size_t>(header - rows.begin());
}

bool is_units_row(const SheetRow& row, const SheetRow& header, std::span<const Column> columns) {
  const std::string& first = row.cell(0);
  const bool labelled =
      first.empty() || (!is_missing(first) && is_units_label(first)) || split_title(first).name.empty();
  bool has_unit = labelled && std::ranges::all_of(row.cells, is_units_label);  // `-` stands for no unit
  for (std::size_t i = 0; i < header.cells.size(); i++) {
    const std::string& cell = row.cell(i);
    const std::string unit = unit_in_cell(cell);
    has_unit = has_unit || (labelled && is_any_unit(unit));
    for (const ColumnMatch& match : match_title(columns, header.cells[i], i)) {
      const Column& column = columns[match.column];
      if (column.kind == QuantityKind::text ? !is_units_label(cell) : scan_number(cell) || is_timestamp_cell(cell))
        return false;
      has_unit = has_unit || standard_unit(column.kind, unit) || (column.count && folded(unit) == "tokens") ||
                 (labelled && column.kind != QuantityKind::text && !unit.empty() && !holds_data(row));
    }
  }
  return has_unit;
}

/// pandas gives unnamed columns the titles 0, 1, 2 and so on, which cannot be told from a row of data.
void note_numbered_titles(const SheetRow& first, FileReport& report) {
  constexpr std::size_t kColumnsMin = 3;  // `0,1` is an ordinary first row
  if (first.cells.size() < kColumnsMin) return;
  for (std::size_t i = 0; i < first.cells.size(); i++)
    if (first.cells[i] != std::to_string(i)) return;
  report.notes.push_back(fmt::format(
      "line {} counts from 0 like a header, but is read as data; the numbers in `columns` are positions from 1",
      first.line));
}

/// The header is the row that names most columns. If none does, it is the row above the first one with data, if any.
TableRows find_layout(Sheet sheet, std::span<const Column> columns, FileReport& report) {
  if (!sheet.log) uncomment_header(sheet, columns);
  TableRows table{.separator = sheet.separator, .log = sheet.log, .rows = std::move(sheet.rows)};
  std::vector<SheetRow>& rows = table.rows;
  std::ranges::copy_if(rows, std::back_inserter(table.captions), &SheetRow::is_comment);
  std::erase_if(rows, [](const SheetRow& row) { return row.is_comment(); });
  if (rows.empty()) throw TableError("the file is empty");

  const auto top = std::span(rows).first(std::min(rows.size(), kRowsAboveHeaderMax));
  std::optional<std::size_t> header = find_titled_row(top, columns);
  if (!header) header = find_untitled_header(top);
  if (!header) {
    note_numbered_titles(rows.front(), report);
    return table;
  }

  auto below = rows.begin() + static_cast<std::ptrdiff_t>(*header);
  std::move(rows.begin(), below, std::back_inserter(table.captions));
  std::ranges::stable_sort(table.captions, {}, &SheetRow::line);
  table.header = std::move(*below++);
  if (below != rows.end() && is_units_row(*below, table.header, columns)) table.units = std::move(*below++);
  rows.erase(rows.begin(), below);

  // Files that were joined repeat their header. A single title could also be a name.
  if (table.header.filled() > 1)
    report.skip(
        std::erase_if(rows, [&](const SheetRow& row) { return row.cells == table.header.cells && !holds_data(row); }),
        "repeated header");
  return table;
}

/// Reads and groups all rows. The last columns are those of the `filters` conditions.
ParsedRows parse_all_rows(std::string_view text, std::span<const Column> columns, std::size_t filters,
                          RowGrouping group, FileReport& report) {
  const auto sheet = [&] {
    const bool arrivals = columns.front().identifies_header;
    if (arrivals && !chosen_position(columns.front().chosen.value_or("")) && is_swf(text))
      return read_swf(text, report);
    if (std::optional<Sheet> slurm = arrivals ? read_sacct(text, report) : std::nullopt) return *std::move(slurm);
    return read_sheet(text, [&](const SheetRow& row) { return header_candidate(row, columns).score; });
  };
  ParsedRows parsed =
      holds_json(text) ? read_record_rows(text, columns) : ParsedRows{find_layout(sheet(), columns, report)};

  TableRows& rows = parsed.rows;
  report.count_rows(rows.rows, rows.captions, rows.separator);
  if (rows.rows.empty() && !rows.captions.empty() && rows.captions.back().line > rows.header.line && !rows.log)
    throw CellError(cell_place(rows.captions.back(), 0), "there are no rows below the header, only comments",
                    "remove the `#` from rows of data, or put another column first");
  if (group && !rows.rows.empty()) group(rows, columns.first(columns.size() - filters), report);
  return parsed;
}

/// What all selections from one file share, if their conditions have the same titles.
struct SelectableRows {
  SelectableRows(std::string_view text, std::span<const Column> columns, const RowFilter& where, RowGrouping group)
      : parsed(parse_all_rows(text, columns, where.size(), group, report)), selector(parsed.rows, where, report) {}

  FileReport report;
  ParsedRows parsed;
  RowSelector selector;
};

ParseKey key_of_rows(std::string_view text, std::span<const Column> columns, std::size_t filters, RowGrouping group) {
  ParseKey key("rows", text, filters, reinterpret_cast<std::uintptr_t>(group));
  for (const auto& [name, kind, titles, words, words_with_unit, fallbacks, chosen, option, unit_option, option_unit,
                    default_unit, option_unit_first, identifies_header, ordered, nested, instants, count] : columns)
    key.add(name, kind, titles, words, words_with_unit, fallbacks, chosen, option, unit_option, option_unit,
            default_unit, option_unit_first, identifies_header, ordered, nested, instants, count);
  return key;
}

}  // namespace

bool TableRows::has(const Column& column) const {
  for (std::size_t i = 0; i < header.cells.size(); i++)
    if (!match_title({&column, 1}, header.cells[i], is_sheet() ? std::optional(i) : std::nullopt).empty()) return true;
  return false;
}

void TableRows::remove(const std::vector<bool>& removed) {
  const auto remove_from = [&](auto& list) {
    std::size_t kept = 0;
    for (std::size_t i = 0; i < list.size(); i++)
      if (!removed[i]) std::swap(list[kept++], list[i]);
    list.resize(kept);
  };
  remove_from(rows);
  remove_from(places);
  remove_from(row_places);
}

bool holds_json(std::string_view text) {
  return begins_json_document(text.substr(skip_json_comments(text, 0)));
}

TableRows read_rows(std::string_view text, std::vector<Column> columns, FileReport& report, const RowFilter& where,
                    RowGrouping group) {
  if (where.empty()) {
    ParsedRows parsed = parse_all_rows(text, columns, 0, group, report);
    if (parsed.report_lists) parsed.report_lists(parsed.rows, report);
    return std::move(parsed.rows);
  }

  add_filter_columns(columns, where);
  const auto all =
      share_parsed<SelectableRows>(key_of_rows(text, columns, where.size(), group), text, columns, where, group);
  append_report(report, all->report);

  TableRows rows = with_rows_at(all->parsed.rows, all->selector.select(where, report));
  if (all->parsed.report_lists) all->parsed.report_lists(rows, report);
  return rows;
}

}  // namespace conclave

// Tables with one record per row and one key per column, such as the tasks of an auction.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/tables/table.hpp"
#include "simulator/import/tables/table_options.hpp"

namespace conclave {

namespace {

/// Tables may have had this column, in another meaning, before it was an option. So it is read only if it is declared.
constexpr std::string_view kDeclaredOnlyKey = "priority";

/// Returns a column for each key, and then that of the agents' labels if it is declared.
std::vector<Column> columns_of_keys(const ParamTable& keys, const RecordChoice& choice) {
  std::vector<Column> columns;
  for (const ParamTable::Param& key : keys.params()) {
    columns.push_back({.name = key.name, .kind = quantity_kind(key.type), .titles = {key.name}});
    if (choice.titles.contains(key.name)) columns.back().chosen = choice.titles.at(key.name);
    if (key.name == kDeclaredOnlyKey) columns.back().titles.clear();
  }
  if (choice.agent) columns.push_back({.name = std::string(kAgentColumn), .chosen = choice.agent});
  return columns;
}

/// Returns nothing for a row without values.
std::optional<Value> read_record(Table& table, std::size_t row, std::size_t keys, const TableMessages& messages) {
  Value map = Value::map(messages.place(table.place(row)));
  std::size_t texts = 0, columns = 0;
  for (std::size_t key = 0; key < keys; key++) {
    const Table::Cell cell = table.cell(row, key);
    const bool is_text = table.column(key).kind == QuantityKind::text;
    columns += table.find(key) != nullptr;
    if (!cell.text || (is_text ? cell.text->empty() : is_missing(*cell.text))) continue;
    texts += is_text;
    const Location at = messages.place(cell.at);
    try {
      map.entries.push_back(
          {table.column(key).name, at, Value::scalar(is_text ? *cell.text : table.quantity(cell), is_text, at)});
    } catch (const CellError& error) {
      messages.error(error);
      return map;
    }
  }

  if (map.entries.empty()) return std::nullopt;
  std::ranges::stable_sort(map.entries, {}, &Value::Entry::at);
  if (columns > 1 && map.entries.size() == 1 && texts == 1 && table.format() == TableRows::Format::sheet)
    messages.diagnostics.error(
        map.entries[0].at,
        fmt::format("{} has no value except its {}", map.entries[0].value.describe(), map.entries[0].key),
        "if this is a comment, begin the line with `#`");
  return map;
}

bool takes_map(const ParamTable::Param& key) {
  return key.section != nullptr || key.type.starts_with("map ");
}

/// Returns the titles such as `criteria.cost`, which name a part of a map. They get one warning instead of notes.
std::vector<std::string_view> titles_within_maps(const TableRows& rows, const ParamTable& keys) {
  std::vector<std::string_view> titles(rows.header.cells.begin(), rows.header.cells.end());
  for (const TableRows::Other& other : rows.others) titles.emplace_back(other.title);

  std::erase_if(titles, [&](std::string_view title) {
    return std::ranges::none_of(keys.params(), [&](const ParamTable::Param& key) {
      return takes_map(key) && title.starts_with(key.name + ".");
    });
  });
  return titles;
}

/// Every key changes the result, so a misspelt one is an error. `within_limit` was probably meant as a key too.
void check_other_titles(const Table& table, std::span<const Column> columns, const ParamTable& keys,
                        const TableMessages& messages) {
  constexpr std::size_t kSuggestedLengthMin = 4;  // a shorter title is near to any short key
  std::vector<std::string> names;
  names.reserve(columns.size());
  for (const Column& column : columns) names.push_back(column.chosen || column.titles.empty() ? "" : column.name);

  std::set<std::size_t> reported_maps;
  for (const TableRows::Other& other : table.unread()) {
    if (!match_title(columns, other.title).empty()) continue;
    if (std::ranges::count(messages.report.columns, other.title, &FileReport::Column::title) > 0) continue;

    std::string title = folded(split_title(other.title).name);
    std::ranges::replace_if(
        title, [](char c) { return c == ' ' || c == '-'; }, '_');
    const std::string near = title.size() < kSuggestedLengthMin ? "" : nearest(title, names);
    if (!near.empty())
      messages.error(
          {other.at, fmt::format("unknown column `{}`", other.title), fmt::format("did you mean `{}`?", near)});

    for (std::size_t key = 0; key < keys.params().size(); key++) {
      const std::string& name = names[key];
      if (table.find(key)) continue;
      if (columns[key].titles.empty() && title == columns[key].name)
        messages.report.notes.push_back(
            fmt::format("line {}: the column `{}` is ignored unless you write `columns: {{ {}: {} }}` beside `file`",
                        other.at.line, other.title, title, other.title));
      if (name.empty() || title.size() <= name.size() || !title.starts_with(name) || is_letter(title[name.size()]))
        continue;

      if (!takes_map(keys.params()[key])) {
        messages.report.warnings.push_back(fmt::format(
            "line {}: the column `{}` is ignored; to use it as `{}`, give it that title, with any unit in brackets",
            other.at.line, other.title, name));
      } else if (reported_maps.insert(key).second) {
        messages.report.warnings.push_back(fmt::format(
            "line {}: columns such as `{}` are ignored, because a table cannot give `{}`; write the rows as "
            "a list in the scenario",
            other.at.line, other.title, name));
      }
    }
  }
}

/// Notes each column in which some records have no value. `lines` has the line of each record.
void note_defaulted_cells(const Table& table, const ParamTable& keys, const Value& records,
                          std::span<const std::uint32_t> lines, FileReport& report) {
  for (std::size_t key = 0; key < keys.params().size(); key++) {
    const ParamTable::Param& option = keys.params()[key];
    const Table::Source* source = table.find(key);
    if (source == nullptr || option.required) continue;
    std::vector<std::uint32_t> missing;
    for (std::size_t i = 0; i < records.items.size(); i++)
      if (records.items[i].find(option.name) == nullptr) missing.push_back(lines[i]);

    if (missing.empty()) continue;
    report.notes.push_back(
        fmt::format("line {}: the column `{}` has no value in {} of {}, where `{}` keeps its default{}",
                    missing.front(), source->title, missing.size(), counted(lines.size(), "row"), option.name,
                    option.default_value.empty() ? "" : fmt::format(" of `{}`", option.default_value)));
  }
}

/// The lines above a sheet's last row that have only empty cells, which the reader of sheets omits. A blank line is
/// such a row only in a table with one column.
std::vector<std::uint32_t> lines_of_empty_rows(std::string_view text, const TableRows& rows) {
  std::vector<std::uint32_t> lines;
  const std::string marks{rows.separator, '"'};
  for (std::uint32_t number = 1; rows.is_sheet() && !text.empty() && number < rows.rows.back().line; number++) {
    const std::string_view line = take_line(text);
    if (number <= rows.header.line || line.find_first_not_of(marks + " \t") != std::string_view::npos) continue;
    if (rows.header.width() == 1 || (rows.separator != ' ' && line.find_first_of(marks) != std::string_view::npos))
      lines.push_back(number);
  }
  return lines;
}

/// The reader of JSON records keeps only declared columns, so they are read again with their other members declared.
TableRows with_other_members(std::string_view text, const TableRows& rows, std::vector<Column> columns,
                             const RowFilter& where) {
  for (const TableRows::Other& other : rows.others)
    if (!other.first_cell.empty()) columns.push_back({.name = other.title, .titles = {other.title}});
  FileReport already_reported;
  return read_rows(text, std::move(columns), already_reported, where);
}

/// Offers the columns that stand for no key. `taken` has the positions of the rows that became records.
void collect_row_labels(const TableRows& rows, std::span<const Column> keys, std::span<const std::size_t> taken,
                        RowLabels& labels) {
  std::vector<SheetRow> records;
  records.reserve(taken.size());
  for (const std::size_t row : taken) records.push_back(rows.rows.at(row));
  for (std::size_t column = 0; column < std::max(rows.header.width(), records.front().width()); column++) {
    if (match_title(keys, rows.header.cell(column), column).empty()) {
      labels.add_column(rows.header, records, column);
    } else {
      labels.add_numbers(rows.header, records, column);
    }
  }
}

void declare_row_labels(Table& table, std::size_t column, std::span<const std::size_t> taken, RowLabels& labels) {
  std::vector<std::string> cells;
  cells.reserve(taken.size());
  for (const std::size_t row : taken) {
    const Table::Cell cell = table.cell(row, column);
    cells.push_back(cell.text ? *cell.text : "");
  }
  labels.declare_column(table.find(column)->title, std::move(cells));
}

Value read_records(std::string_view text, const ParamTable& keys, const TableMessages& messages,
                   const RecordChoice& choice, RowLabels* labels) {
  const std::vector<Column> columns = columns_of_keys(keys, choice);
  const std::string decoded = decoded_text(text);
  const TableRows rows = read_rows(decoded, columns, messages.report, choice.where);

  if (choice.titles.empty() && std::ranges::none_of(columns, [&](const Column& column) { return rows.has(column); }))
    throw TableError(
        fmt::format("the table has no header: expected a row with some of the titles {}; name the columns{}{}, as in "
                    "`{{ file: FILE, columns: {{ {}: TITLE }} }}`",
                    join_text(keys.names(), ", "), rows.header.cells.empty() ? "" : " among ",
                    listed_names(rows.header.cells, 60), columns.front().name));
  if (rows.rows.empty()) throw TableError("there are no rows below the header");

  const std::vector<std::string_view> within_maps = titles_within_maps(rows, keys);
  Table table(rows, columns, messages.report, {.surplus = TableRules::SurplusText::warn, .redundant = within_maps});
  for (std::size_t key = 0; key < columns.size(); key++)
    if (columns[key].chosen) table.require(key);

  Value list = Value::list();
  list.items.reserve(table.size());
  std::vector<std::uint32_t> lines, empty_lines = lines_of_empty_rows(decoded, rows);
  std::vector<std::size_t> taken;
  messages.report.taken += empty_lines.size();
  for (std::size_t row = 0; row < table.size(); row++) {
    std::optional<Value> map = read_record(table, row, keys.params().size(), messages);
    if (!map) {
      empty_lines.push_back(table.place(row).line);
      continue;
    }
    lines.push_back(table.place(row).line);
    list.items.push_back(std::move(*map));
    taken.push_back(row);
  }
  if (list.items.empty()) throw TableError("there are no rows below the header");

  note_defaulted_cells(table, keys, list, lines, messages.report);
  if (!empty_lines.empty()) {
    messages.report.drop(empty_lines.size(), "no value");
    messages.report.notes.push_back(fmt::format("line {}: the table leaves out {} without the value of any option",
                                                std::ranges::min(empty_lines), counted(empty_lines.size(), "row")));
  }

  if (labels && choice.agent) declare_row_labels(table, columns.size() - 1, taken, *labels);
  check_other_titles(table, columns, keys, messages);
  table.report_columns();
  if (labels && !choice.agent)
    collect_row_labels(rows.is_sheet() ? rows : with_other_members(decoded, rows, columns, choice.where), columns,
                       taken, *labels);
  return list;
}

}  // namespace

Value read_record_table(std::string_view text, const ParamTable& keys, const TableMessages& messages,
                        const RecordChoice& choice, RowLabels* labels) {
  Value list = reporting_position(messages, [&] { return read_records(text, keys, messages, choice, labels); });
  if (!list.is_list()) return Value::list();
  return list;
}

}  // namespace conclave

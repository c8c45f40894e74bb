#include "simulator/import/tables/open_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "core/options/other_columns.hpp"
#include "simulator/import/tables/table.hpp"

namespace conclave {

namespace {

/// A spreadsheet has at most 16,384 columns. A run needs about 2.5 kB of memory for each cell.
constexpr std::size_t kOpenColumnsMax = 20'000, kOpenRowsMax = 500'000, kOpenCellsMax = 2'000'000;

void check_open_table_size(const TableRows& rows) {
  const auto check = [](std::size_t found, std::size_t most, std::string_view things, std::string_view remedy) {
    if (found > most)
      throw TableError(fmt::format("the table has {} {}, expected at most {}; {}", found, things, most, remedy));
  };

  const std::size_t columns = rows.header.filled() + rows.others.size();
  check(columns, kOpenColumnsMax, "columns", "remove unused columns");
  check(rows.rows.size(), kOpenRowsMax, "rows", "select rows with `where`");
  check(rows.rows.size() * columns, kOpenCellsMax, "cells", "remove unused columns, or select rows with `where`");
}

std::optional<std::string> unit_of_any_kind(const std::string& written) {
  if (written.empty()) return std::nullopt;
  for (const QuantityKind kind : {QuantityKind::probability, QuantityKind::duration, QuantityKind::size,
                                  QuantityKind::bandwidth, QuantityKind::speed})
    if (std::optional<std::string> unit = standard_unit(kind, written)) return unit;
  return std::nullopt;
}

struct OpenAmount {
  /// The sign and the digits, with their separators.
  std::string number;
  std::string unit;
  std::string currency;
};

/// The accounting format of spreadsheets writes a negative amount in parentheses, and zero as a dash.
std::string without_accounting_format(const std::string& cell) {
  if (cell.starts_with('(') && cell.ends_with(')')) return "-" + cell.substr(1, cell.size() - 2);

  std::string currency;
  if (cell.ends_with('-')) currency = trimmed(cell.substr(0, cell.size() - 1));
  if (cell.starts_with('-')) currency = trimmed(cell.substr(1));
  return is_currency(currency) ? "0 " + currency : cell;
}

/// Returns nothing for a cell that is no number with an optional unit or currency, such as `3rd` or a date.
std::optional<OpenAmount> open_amount(const std::string& written) {
  const std::string cell = without_accounting_format(written);
  const std::size_t sign = cell.starts_with('-') ? 1 : 0, digit = cell.find_first_of("0123456789");
  if (digit == cell.npos || scan_timestamp(cell)) return std::nullopt;
  if (digit > sign && is_currency_amount(cell.substr(sign)))
    return OpenAmount{cell.substr(0, sign) + cell.substr(digit), "", trimmed(cell.substr(sign, digit - sign))};

  const std::optional<WrittenNumber> scanned = scan_number(cell);
  if (!scanned) return std::nullopt;
  const std::string& suffix = scanned->suffix;
  const std::string number = trimmed(cell.substr(0, cell.rfind(suffix)));
  if (suffix.empty() || is_currency(suffix)) return OpenAmount{number, "", suffix};
  const std::optional<std::string> unit = unit_of_any_kind(suffix);
  if (!unit) return std::nullopt;
  return OpenAmount{number, *unit, ""};
}

/// JSON records can hold their values in an object that is named like the key.
std::string open_column_name(const std::string& title, const std::string& key) {
  // Conditions spell the name, and folding would turn `Größe` into `grösse`.
  std::string name = trimmed(split_title(title).name);
  for (char& letter : name)
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter | 0x20);
  if (name.starts_with(key + ".")) name.erase(0, key.size() + 1);
  std::ranges::replace(name, ' ', '_');
  std::ranges::replace(name, '-', '_');
  return name.empty() ? title : name;
}

/// The first key and the columns that the user has named.
std::vector<Column> declared_open_columns(const std::string& first_key, const RecordChoice& choice) {
  std::vector<Column> columns{{.name = first_key, .titles = {first_key}, .option = choice_option(first_key)}};
  for (const auto& [name, title] : choice.titles) {
    if (name == first_key)
      columns.front().chosen = title;
    else
      columns.push_back({.name = name, .kind = QuantityKind::amount, .chosen = title});
  }
  return columns;
}

/// With one known title, a row of texts that holds this word as a value looks like a header below a caption. A row
/// above it that is as wide and has the title in another column is the true header, so its titles are added to the
/// search.
std::vector<Column> columns_that_find_header(std::string_view text, std::vector<Column> columns) {
  constexpr std::size_t kAddedTitlesMax = 16;  // A few titles identify the row, and each is compared with every cell.
  const std::size_t columns_max = columns.size() + kAddedTitlesMax;
  if (holds_json(text)) return columns;

  FileReport reported_later;
  const TableRows rows = read_rows(text, columns, reported_later);
  const auto is_title = [&](const std::string& cell) { return !match_title({columns.data(), 1}, cell).empty(); };

  for (const SheetRow& above : rows.captions) {
    const auto at = static_cast<std::size_t>(std::ranges::find_if(above.cells, is_title) - above.cells.begin());
    if (above.is_comment() || above.filled() < rows.header.filled() || at == above.cells.size()) continue;
    if (is_title(rows.header.cell(at))) continue;
    for (const std::string& title : above.cells)
      if (!title.empty() && columns.size() < columns_max) columns.push_back({.name = title, .titles = {title}});
    break;
  }
  return columns;
}

void add_open_columns(std::vector<Column>& columns, const TableRows& rows, const std::string& key) {
  FileReport reported_later;
  const std::vector<Column> declared = columns;
  Table table(rows, declared, reported_later);
  for (std::size_t column = 0; column < declared.size(); column++) {
    table.require(column);
    for (std::size_t row = 0; row < table.size(); row++) table.cell(row, column);
  }

  std::set<std::string> names;
  for (const Column& column : columns) names.insert(column.name);
  for (const TableRows::Other& other : table.unread()) {
    std::string name = open_column_name(other.title, key);
    if (!names.insert(name).second)
      throw CellError(other.at, fmt::format("`{}` is the second column with the name `{}`", other.title, name),
                      "rename it, or give it another name, as in `columns: { NAME: TITLE }`");
    columns.push_back({.name = std::move(name),
                       .kind = QuantityKind::amount,
                       .chosen = rows.is_sheet() ? std::to_string(other.at.column) : other.title});
  }
}

/// Converts the cells of the columns after the first.
class OpenCells {
 public:
  OpenCells(Table& table, std::size_t columns, const TableRows& rows, FileReport& report)
      : numbers_(rows.separator, report), columns_(columns) {
    if (!rows.is_sheet()) numbers_.learn("0.5", 0);  // JSON has decimal points.
    for (std::size_t row = 0; row < table.size(); row++)
      for (std::size_t column = 1; column < columns; column++) learn(table.cell(row, column), columns_[column]);
  }

  /// Returns nothing for a missing value. Among texts, `NA` and `x` are values.
  std::optional<Value> value(const Table::Cell& cell, std::size_t column, Location at) {
    if (!cell.text || cell.text->empty() || (columns_[column].has_numbers && !cell.has_value())) return std::nullopt;
    const std::optional<OpenAmount> amount = open_amount(*cell.text);
    if (!amount) return Value::scalar(*cell.text, true, at);

    Table::Source& source = *cell.source;
    const std::string title_unit = source.match.unit.empty() ? split_title(source.title).unit : source.match.unit;
    try {
      const bool is_plain = amount->unit.empty() && amount->currency.empty();
      if (is_plain) source.unit_used = unit_of_any_kind(unit_of_plain_numbers(title_unit).name).value_or("");
      std::string number =
          numbers_.quantity(amount->number, cell.at.line, QuantityKind::amount, is_plain ? title_unit : "");
      // An identifier keeps its leading zeros.
      if (is_whole_number(amount->number) && amount->number.ends_with(number)) number = amount->number;
      return Value::scalar(number + (is_plain ? source.unit_used : amount->unit), false, at);
    } catch (const TableError& error) {
      throw CellError(cell.at, error.what());
    }
  }

 private:
  struct Content {
    bool has_numbers = false;
    std::string currency;
  };

  void learn(const Table::Cell& cell, Content& column) {
    if (!cell.text) return;
    if (is_spreadsheet_error(*cell.text))
      throw CellError(cell.at, fmt::format("`{}` is the error of a spreadsheet formula", *cell.text));

    const std::optional<OpenAmount> amount = open_amount(*cell.text);
    if (!amount) return;
    column.has_numbers = true;
    numbers_.learn(amount->number, cell.at.line);
    if (column.currency.empty()) column.currency = amount->currency;
    if (!amount->currency.empty() && amount->currency != column.currency)
      throw CellError(cell.at, fmt::format("found `{}` in a column of amounts in `{}`", *cell.text, column.currency),
                      "convert all amounts to one currency");
  }

  SheetNumbers numbers_;
  std::vector<Content> columns_;
};

Value read_open_records(std::string_view text, const ParamTable& keys, const TableMessages& messages,
                        const RecordChoice& choice) {
  const std::string &key = key_for_other_columns(keys)->name, decoded = decoded_text(text);
  std::vector<Column> columns = declared_open_columns(keys.params().front().name, choice);

  FileReport reported_again;
  TableRows rows = read_rows(decoded, columns_that_find_header(decoded, columns),
                             holds_json(decoded) ? reported_again : messages.report, choice.where);
  if (rows.rows.empty()) throw TableError("there are no rows below the header");
  check_open_table_size(rows);

  add_open_columns(columns, rows, key);
  // Records keep only the members that are declared.
  if (!rows.is_sheet()) rows = read_rows(decoded, columns, messages.report, choice.where);

  // Only OpenCells knows which cells are numbers, so the table must not infer the decimal mark from a date.
  for (Column& column : columns) column.instants = true;
  Table table(rows, columns, messages.report, {.surplus = TableRules::SurplusText::warn});
  OpenCells cells(table, columns.size(), rows, messages.report);

  Value list = Value::list();
  for (std::size_t row = 0; row < table.size(); row++) {
    const Table::Cell first = table.cell(row, 0);
    const Location at = messages.place(first.at);
    Value others = Value::map(at);
    for (std::size_t column = 1; column < columns.size(); column++) {
      const Table::Cell cell = table.cell(row, column);
      if (std::optional<Value> value = cells.value(cell, column, messages.place(cell.at)))
        others.entries.push_back({columns[column].name, messages.place(cell.at), std::move(*value)});
    }

    if (first.text && !first.text->empty()) {
      Value& record = list.items.emplace_back(Value::map(at));
      record.entries = {{columns.front().name, at, Value::scalar(*first.text, true, at)}, {key, at, std::move(others)}};
    } else if (others.entries.empty()) {
      messages.report.drop(1, "no value");
    } else {
      messages.error(table.missing(row, 0, "the row"));
    }
  }

  table.report_columns();
  return list;
}

}  // namespace

Value read_open_table(std::string_view text, const ParamTable& keys, const TableMessages& messages,
                      const RecordChoice& choice) {
  const Value list = reporting_position(messages, [&] { return read_open_records(text, keys, messages, choice); });
  return list.is_list() ? list : Value::list();
}

}  // namespace conclave

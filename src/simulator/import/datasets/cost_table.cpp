// Tables of costs: a row for each agent and a column for each task.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>

#include "core/text/utf8.hpp"
#include "simulator/import/datasets/cost_cell.hpp"
#include "simulator/import/tables/column_unit.hpp"
#include "simulator/import/tables/sheet_matrix.hpp"
#include "simulator/import/tables/sheet_numbers.hpp"
#include "simulator/import/tables/table_options.hpp"
#include "simulator/import/tables/table_rows.hpp"

namespace conclave {

namespace {

/// If the sheet holds a size n and then n times n numbers, rearranges it into n rows, drops its comments and returns
/// true.
bool regroup_or_library(Sheet& sheet, FileReport& report) {
  if (sheet.separator != ' ') return false;
  std::vector<const SheetRow*> lines;
  for (const SheetRow& row : sheet.rows)
    if (!row.is_comment()) lines.push_back(&row);
  if (lines.size() < 2 || lines[0]->cells.size() != 1) return false;

  std::size_t cells = 0;
  for (std::size_t i = 1; i < lines.size(); i++) cells += lines[i]->cells.size();
  const auto size = static_cast<std::size_t>(std::lround(std::sqrt(static_cast<double>(cells))));
  const bool single_column = cells == lines.size() - 1;
  if (single_column || size * size != cells || lines[0]->cells[0] != std::to_string(size)) return false;

  std::vector<SheetRow> rows;
  for (std::size_t i = 1; i < lines.size(); i++) {
    for (const std::string& cell : lines[i]->cells) {
      if (rows.empty() || rows.back().cells.size() == size) rows.push_back({lines[i]->line, {}});
      rows.back().cells.push_back(cell);
    }
  }
  report.skip(sheet.rows.size() - lines.size(), "comment or caption");
  sheet.rows = std::move(rows);
  return true;
}

/// Returns the first row whose label an earlier row has, or null.
const SheetRow* row_with_repeated_label(const SheetMatrix& matrix) {
  std::set<std::string> seen;
  for (const SheetRow& row : matrix.rows)
    if (!seen.insert(label_key(row.cell(*matrix.label_column))).second) return &row;
  return nullptr;
}

std::string pair_declaration(const SheetMatrix& matrix, std::string_view option) {
  return fmt::format("if each row is one pair, write `columns: {{ agent: {}, task: TITLE, {}: TITLE }}`",
                     matrix.header.title(*matrix.label_column), value_column_of(option));
}

/// Says how a matrix without a declaration was read. Returns an empty text if its labels leave no doubt, because they
/// are distinct texts or stand under `id`.
std::string guessed_layout(const SheetMatrix& matrix, std::string_view option) {
  const auto column_name = [&](std::size_t column) {
    const std::string& title = matrix.header.cell(column);
    return title.empty() ? fmt::format("column {}", column + 1) : fmt::format("the column `{}`", title);
  };
  const std::string first_task = fmt::format("{} is read as the first task", column_name(matrix.columns.front()));
  if (!matrix.label_column)
    return fmt::format(
        "{}, and no column as the agents' labels; beside `file`, write `columns: {{ agent: {} }}` if it holds labels, "
        "and otherwise `columns: {{ agent: none }}`",
        first_task, matrix.header.title(matrix.columns.front()));

  const std::size_t labels = *matrix.label_column;
  if (row_with_repeated_label(matrix))
    return fmt::format("each row is read as one agent, although {} repeats a label, and {}; {}", column_name(labels),
                       first_task, pair_declaration(matrix, option));

  const auto has_text = [&](const SheetRow& row) { return !is_number(row.cell(labels)); };
  if (is_id_title(matrix.header.cell(labels)) || std::ranges::all_of(matrix.rows, has_text)) return {};
  return fmt::format("{}, and {} as the agents' labels; beside `file`, `columns: {{ agent: {} }}` declares that",
                     first_task, column_name(labels), matrix.header.title(labels));
}

void collect_matrix_labels(const SheetMatrix& matrix, bool is_declared, RowLabels& labels) {
  for (std::size_t column = 0; column < std::max(matrix.header.width(), matrix.rows[0].width()); column++) {
    if (!std::ranges::binary_search(matrix.columns, column)) {
      labels.add_column(matrix.header, matrix.rows, column);
    } else if (!is_declared) {
      labels.add_numbers(matrix.header, matrix.rows, column);
    }
  }

  if (!is_declared || !matrix.label_column) return;
  std::vector<std::string> cells;
  cells.reserve(matrix.rows.size());
  for (const SheetRow& row : matrix.rows) cells.push_back(row.cell(*matrix.label_column));
  labels.declare_column(matrix.header.cell(*matrix.label_column), std::move(cells));
}

/// Whether the brackets of a title hold a unit, and not a part of a task's name.
bool is_cost_unit(const std::string& unit) {
  if (const std::optional<WrittenNumber> factor = scan_number(unit)) return is_currency(factor->suffix);
  return is_currency(unit) || unit == "%" || standard_unit(QuantityKind::duration, unit).has_value();
}

class CostRows {
 public:
  CostRows(const SheetMatrix& matrix, char separator, const TableMessages& messages, std::string_view option)
      : matrix_(matrix), messages_(messages), option_(option), numbers_(separator, messages.report) {}

  Value read() {
    if (matrix_.rows.empty() || matrix_.columns.empty()) throw TableError("there are no rows of numbers");
    for (const SheetRow& row : matrix_.rows)
      for (const std::size_t column : columns_of(row)) numbers_.learn(row.cells[column], row.line);
    numbers_.check_totals(matrix_.rows, matrix_.columns, messages_.report.notes);
    read_units();

    Value list = Value::list();
    if (matrix_.has_header()) list.items.push_back(read_titles());
    for (const SheetRow& row : matrix_.rows) list.items.push_back(read_row(row));

    const auto title = [&](std::size_t column) { return matrix_.header.title(column); };
    if (matrix_.label_column) messages_.report.columns.push_back({title(*matrix_.label_column), "row label", ""});
    const std::string first = title(matrix_.columns.front()), last = title(matrix_.columns.back());
    const std::string read_as = option_ == "costs" ? "cost" : option_;
    messages_.report.columns.push_back({first == last ? first : first + " … " + last, read_as, ""});
    return list;
  }

 private:
  /// The value columns that the row reaches.
  std::span<const std::size_t> columns_of(const SheetRow& row) const {
    return {matrix_.columns.begin(),
            std::lower_bound(matrix_.columns.begin(), matrix_.columns.end(), row.cells.size())};
  }

  /// The top left cell gives the unit of the tasks whose titles have none. Without it, other text in brackets belongs
  /// to a task's name, unless all titles share it or another title has a unit there.
  void read_units() {
    const auto unit_of = [&](std::size_t column) { return split_title(matrix_.header.cell(column)).unit; };
    const std::string title = matrix_.label_column ? matrix_.header.cell(*matrix_.label_column) : "";
    const std::string corner = split_title(title).unit;
    require_plain_title(title, unknown_title_word({.kind = QuantityKind::number, .chosen = title}, title, corner));

    const auto is_like_first = [&](std::size_t column) { return unit_of(column) == unit_of(matrix_.columns.front()); };
    const bool are_units = corner.empty() && (std::ranges::all_of(matrix_.columns, is_like_first) ||
                                              std::ranges::any_of(matrix_.columns, is_cost_unit, unit_of));

    units_.resize(matrix_.columns.back() + 1);
    for (const std::size_t column : matrix_.columns)
      units_[column] = are_units || is_cost_unit(unit_of(column)) ? unit_of(column) : corner;
  }

  /// Costs have no unit, so a unit that all titles share is dropped.
  Value read_titles() const {
    const SheetRow& header = matrix_.header;
    const std::span<const std::size_t> columns = columns_of(header);
    const std::string unit = split_title(header.cell(matrix_.columns[0])).unit;
    const bool has_unit = is_cost_unit(unit) && std::all_of(columns.begin(), columns.end(), [&](std::size_t column) {
                            return split_title(header.cells[column]).unit == unit;
                          });

    Value names = Value::list({}, messages_.place(header, 0));
    for (const std::size_t column : columns) {
      const std::string& title = header.cells[column];
      names.items.push_back(
          Value::scalar(has_unit ? split_title(title).name : title, true, messages_.place(header, column)));
    }
    return names;
  }

  Value read_row(const SheetRow& row) {
    std::string text;
    const std::span<const std::size_t> columns = columns_of(row);
    for (const std::size_t column : columns) text += (text.empty() ? "" : " ") + read_cost(row, column);

    const Location at = messages_.place(row, columns.empty() ? 0 : columns[0]);
    const std::size_t expected = columns_of(matrix_.has_header() ? matrix_.header : matrix_.rows[0]).size();
    if (columns.size() != expected)
      messages_.diagnostics.error(at,
                                  fmt::format("the row has {} {}, but the {} has {}", columns.size(), option_,
                                              matrix_.has_header() ? "header" : "first row", expected),
                                  columns.size() < expected
                                      ? "write `-` for a task that the agent cannot do"
                                      : "quote cells that contain the separator, such as numbers with decimal commas");
    return Value::scalar(std::move(text), false, at);
  }

  std::string read_cost(const SheetRow& row, std::size_t column) {
    const std::string& cell = row.cells[column];
    const auto number = [&] { return numbers_.quantity(cell, row.line, QuantityKind::number, units_[column]); };
    return read_cost_cell(cell, std::cref(number), messages_.place(row, column), option_, messages_);
  }

  const SheetMatrix& matrix_;
  const TableMessages& messages_;
  const std::string option_;
  SheetNumbers numbers_;
  std::vector<std::string> units_;  ///< The index is that of the column.
};

}  // namespace

Value read_cost_table(std::string_view text, std::size_t rows, const TableMessages& messages, std::string_view option,
                      RowLabels* labels, const std::optional<std::string>& agent) {
  if (holds_json(decoded_text(text)))
    throw TableError(
        fmt::format("the file is in the format JSON; expected a table with a row for each agent, or records of pairs "
                    "with `columns: {{ agent: KEY, task: KEY, {}: KEY }}`",
                    value_column_of(option)));

  Sheet sheet = read_sheet(text);
  const bool is_or_library = regroup_or_library(sheet, messages.report);
  const char separator = sheet.separator;
  const SheetMatrix matrix = read_matrix(std::move(sheet), {.rows = rows, .labels = agent}, messages.report);
  Value list = CostRows(matrix, separator, messages, option).read();

  if (const SheetRow* row = agent && matrix.label_column ? row_with_repeated_label(matrix) : nullptr)
    messages.diagnostics.error(messages.place(*row, *matrix.label_column),
                               fmt::format("an earlier row has the label `{}` too", row->cell(*matrix.label_column)),
                               "expected one row for each agent; " + pair_declaration(matrix, option));
  if (!labels) return list;

  collect_matrix_labels(matrix, agent.has_value(), *labels);
  if (!agent && !is_or_library) labels->set_guess(guessed_layout(matrix, option));
  return list;
}

}  // namespace conclave

// Tables of costs: a row for each agent and a column for each task.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/text/utf8.hpp"
#include "import/tables/sheet_matrix.hpp"
#include "import/tables/sheet_numbers.hpp"
#include "import/tables/table_options.hpp"
#include "import/tables/table_rows.hpp"

namespace conclave {

namespace {

/// If the sheet holds a size n and then n times n numbers, rearranges it into n rows.
void regroup_or_library(Sheet& sheet) {
  const std::vector<SheetRow>& lines = sheet.rows;
  if (sheet.separator != ' ' || lines.size() < 2 || lines[0].cells.size() != 1) return;

  std::size_t cells = 0;
  for (std::size_t i = 1; i < lines.size(); i++) cells += lines[i].cells.size();
  const auto size = static_cast<std::size_t>(std::lround(std::sqrt(static_cast<double>(cells))));
  const bool single_column = cells == lines.size() - 1;
  if (single_column || size * size != cells || lines[0].cells[0] != std::to_string(size)) return;

  std::vector<SheetRow> rows;
  for (std::size_t i = 1; i < lines.size(); i++) {
    for (const std::string& cell : lines[i].cells) {
      if (rows.empty() || rows.back().cells.size() == size) rows.push_back({lines[i].line, {}});
      rows.back().cells.push_back(cell);
    }
  }
  sheet.rows = std::move(rows);
}

/// Whether the brackets of a title hold a unit, and not a part of a task's name.
bool is_cost_unit(const std::string& unit) {
  return is_currency(unit) || unit == "%" || standard_unit(QuantityKind::duration, unit).has_value();
}

class CostRows {
 public:
  CostRows(const SheetMatrix& matrix, char separator, const TableMessages& messages, std::string_view option)
      : matrix_(matrix),
        messages_(messages),
        option_(option),
        numbers_(separator, SheetNumbers::IfAmbiguous::reject, messages.report) {}

  Value read() {
    if (matrix_.rows.empty() || matrix_.columns.empty()) throw TableError("there are no rows of numbers");
    for (const SheetRow& row : matrix_.rows)
      for (const std::size_t column : columns_of(row)) numbers_.learn(row.cells[column], row.line);
    numbers_.check_totals(matrix_.rows, matrix_.columns, messages_.report.notes);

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
    if (is_missing(cell) || is_infinite(cell)) return "-";

    std::string problem;
    try {
      const std::string title_unit = split_title(matrix_.header.cell(column)).unit;
      std::string text = numbers_.quantity(cell, row.line, QuantityKind::number, title_unit);
      Factor cost;
      const std::optional<UnitError> failed = parse(text, cost);
      if (!failed) return text;
      problem = text.starts_with('-') ? fmt::format("`{}` is negative", cell) : failed->problem;
    } catch (const TableError& error) {
      problem = error.what();
    }

    messages_.diagnostics.error(messages_.place(row, column), problem,
                                fmt::format("expected {}, or `-` for a task that the agent cannot do",
                                            option_ == "costs" ? "a cost such as `2.5`" : "a number such as `0.5`"));
    return "-";
  }

  const SheetMatrix& matrix_;
  const TableMessages& messages_;
  const std::string option_;
  SheetNumbers numbers_;
};

}  // namespace

Value read_cost_table(std::string_view text, std::size_t rows, const TableMessages& messages, std::string_view option,
                      RowLabels* labels) {
  if (holds_json(decoded_text(text)))
    throw TableError("the file is in the format JSON; expected a table with a row for each agent");

  Sheet sheet = read_sheet(text);
  regroup_or_library(sheet);
  const char separator = sheet.separator;
  const SheetMatrix matrix = read_matrix(std::move(sheet), {.rows = rows}, messages.report);
  Value list = CostRows(matrix, separator, messages, option).read();

  if (labels) labels->set_possible_labels(matrix.header, matrix.rows);
  for (std::size_t column = 0; labels && column < std::max(matrix.header.width(), matrix.rows[0].width()); column++)
    if (!std::ranges::binary_search(matrix.columns, column)) labels->add_column(matrix.header, matrix.rows, column);
  return list;
}

}  // namespace conclave

#include "simulator/import/tables/row_selector.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "simulator/import/tables/row_labels.hpp"
#include "simulator/import/tables/table.hpp"

namespace conclave {

void add_filter_columns(std::vector<Column>& columns, const RowFilter& where) {
  for (const RowCondition& condition : where) columns.push_back({.name = "filter", .chosen = condition.title});
}

RowSelector::RowSelector(const TableRows& rows, const RowFilter& where, FileReport& report) {
  if (rows.rows.empty()) return;
  std::vector<Column> declared;
  add_filter_columns(declared, where);
  Table table(rows, declared, report);

  for (std::size_t i = 0; i < where.size(); i++) {
    table.require(i);
    IndexedColumn& column = columns_.emplace_back(IndexedColumn{table.find(i)->title, table.find(i)->at});
    for (std::size_t row = 0; row < table.size(); row++) {
      const std::string* cell = column.cells.emplace_back(table.cell(row, i).text);
      column.rows_by_label[cell ? label_key(trimmed(*cell)) : ""].push_back(row);
    }
  }
}

std::vector<std::size_t> RowSelector::IndexedColumn::rows_with(const std::vector<std::string>& values) const {
  std::set<std::string> texts;
  for (const std::string& value : values) texts.insert(label_key(value));

  std::vector<std::size_t> rows;
  for (const std::string& text : texts)
    if (const auto found = rows_by_label.find(text); found != rows_by_label.end())
      rows.insert(rows.end(), found->second.begin(), found->second.end());
  std::ranges::sort(rows);
  return rows;
}

std::vector<std::size_t> RowSelector::select(const RowFilter& where, FileReport& report) const {
  std::vector<std::size_t> kept;
  for (std::size_t i = 0; i < columns_.size(); i++) {
    const IndexedColumn& column = columns_[i];
    const auto& [title, values] = where[i];
    // The first condition selects among all rows, which are not listed, because there may be many selections.
    const bool is_first = i == 0;
    const std::size_t candidates = is_first ? column.cells.size() : kept.size();
    std::vector<std::size_t> matching = column.rows_with(values);
    if (!is_first) std::erase_if(matching, [&](std::size_t row) { return !std::ranges::binary_search(kept, row); });
    if (matching.size() < candidates) report.drop(candidates - matching.size(), "excluded by `where`");

    if (matching.empty()) {
      std::set<std::string> others;
      for (std::size_t candidate = 0; candidate < candidates; candidate++) {
        const std::string* cell = column.cells[is_first ? candidate : kept[candidate]];
        others.insert(cell ? *cell : "");
      }
      throw CellError(column.at, fmt::format("`where` leaves no row: none has {} as `{}`", listed_names(values), title),
                      "found " + listed_names({others.begin(), others.end()}));
    }

    for (const std::string& value : std::set(values.begin(), values.end()))
      if (!column.rows_by_label.contains(label_key(value)))
        report.notes.push_back(fmt::format("`where`: no row has `{}` as `{}`", value, title));
    report.columns.push_back({column.title, "filter", ""});
    kept = std::move(matching);
  }
  return kept;
}

TableRows with_rows_at(const TableRows& table, const std::vector<std::size_t>& positions) {
  // The lists of places are empty in a sheet.
  const auto selected = [&positions]<class Item>(const std::vector<Item>& list) {
    std::vector<Item> items;
    if (list.empty()) return items;
    items.reserve(positions.size());
    for (const std::size_t position : positions) items.push_back(list[position]);
    return items;
  };

  const auto& [format, separator, log, captions, header, units, rows, title_places, row_places, places, others] = table;
  return {format,           separator, log, captions, header, units, selected(rows), title_places, selected(row_places),
          selected(places), others};
}

void keep_matching(TableRows& rows, const RowFilter& where, FileReport& report) {
  if (where.empty()) return;
  std::vector<bool> removed(rows.rows.size(), true);
  for (const std::size_t row : RowSelector(rows, where, report).select(where, report)) removed[row] = false;
  rows.remove(removed);
}

}  // namespace conclave

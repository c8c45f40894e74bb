// Tables with one record per row and one key per column, such as the tasks of an auction.

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "core/join_text.hpp"
#include "core/utf8.hpp"
#include "scenario/import/sheet_numbers.hpp"
#include "scenario/import/table_options.hpp"

namespace conclave {

namespace {

/// `Quality-least [%]` gives `quality_least`.
std::string key_of_title(const std::string& title) {
  const std::string name = split_title(title).name;
  std::string key = folded(trimmed(name.substr(0, name.find_first_of("(["))));
  std::replace_if(
      key.begin(), key.end(), [](char c) { return c == ' ' || c == '-'; }, '_');
  return key;
}

/// Empty for a kind that needs no unit.
std::string_view example_unit(QuantityKind kind) {
  switch (kind) {
    case QuantityKind::duration: return "s";
    case QuantityKind::size: return "B";
    case QuantityKind::bandwidth: return "bps";
    case QuantityKind::speed: return "f";
    default: return {};
  }
}

class RecordTable {
 public:
  RecordTable(std::string_view text, const ParamTable& keys, const TableMessages& messages)
      : sheet_(read_sheet(text)),
        keys_(keys),
        messages_(messages),
        numbers_(sheet_.separator, SheetNumbers::IfAmbiguous::reject, messages.warnings) {}

  Value read() {
    take_header();
    read_titles();
    warn_of_ignored_columns();
    take_units_row();
    for (const SheetRow& row : sheet_.rows)
      for (const Column& column : columns_)
        if (!column.text) numbers_.learn(row.cell(column.index), row.line);
    numbers_.reject_totals(sheet_.rows);
    check_widths();
    Value list = Value::list();
    for (const SheetRow& row : sheet_.rows)
      if (std::optional<Value> map = read_row(row)) list.items.push_back(std::move(*map));
    if (list.items.empty()) throw TableError("there are no rows below the header");
    return list;
  }

 private:
  struct Column {
    std::size_t index = 0;
    const ParamTable::Param* key = nullptr;
    QuantityKind kind = QuantityKind::other;
    bool text = false;
    std::string unit;  ///< from the title
  };

  const ParamTable::Param* find_key(const std::string& name) const {
    for (const ParamTable::Param& param : keys_.params())
      if (param.name == name) return &param;
    return nullptr;
  }

  std::size_t keys_in(const SheetRow& row) const {
    return static_cast<std::size_t>(std::count_if(
        row.cells.begin(), row.cells.end(), [&](const std::string& title) { return find_key(key_of_title(title)); }));
  }

  /// The header is the row that names most keys. The comment directly above the first row is a candidate if that row
  /// names none.
  void take_header() {
    std::vector<SheetRow>& rows = sheet_.rows;
    const auto is_comment = [](const SheetRow& row) { return row.is_comment(); };
    const auto first = std::find_if_not(rows.begin(), rows.end(), is_comment);
    if (first != rows.begin() && (first == rows.end() || keys_in(*first) == 0))
      first[-1] = sheet_.uncommented(first[-1]);
    std::erase_if(rows, is_comment);
    auto header = rows.end();
    std::size_t most = 0;
    for (auto row = rows.begin(); row != rows.end(); ++row)
      if (const std::size_t known = keys_in(*row); known > most) header = row, most = known;
    if (header == rows.end())
      throw TableError(fmt::format("the table has no header: expected a row with some of the titles {}",
                                   join_text(keys_.names(), ", ")));
    header_ = std::move(*header);
    rows.erase(rows.begin(), header + 1);
  }

  void read_titles() {
    constexpr std::size_t kSuggestedLengthMin = 4;  // a shorter title is near to any short key
    for (std::size_t i = 0; i < header_.cells.size(); i++) {
      const std::string& title = header_.cells[i];
      const std::string name = key_of_title(title);
      const Location at = messages_.place(header_, i);
      const ParamTable::Param* key = find_key(name);
      if (!key) {
        const std::string near = name.size() < kSuggestedLengthMin ? "" : nearest(name, keys_.names());
        if (!near.empty())
          messages_.diagnostics.error(at, fmt::format("unknown column `{}`", title),
                                      fmt::format("did you mean `{}`?", near));
      } else if (std::any_of(columns_.begin(), columns_.end(), [&](const Column& other) { return other.key == key; })) {
        messages_.diagnostics.error(at, fmt::format("there are two columns `{}`", name));
      } else {
        columns_.push_back({.index = i,
                            .key = key,
                            .kind = quantity_kind(key->type),
                            .text = key->type == ParamType<std::string>::name(),
                            .unit = split_title(title.substr(0, title.find_first_of(")]"))).unit});
      }
    }
  }

  /// `within_min` and `Within in s` are not keys, but were probably meant to be.
  void warn_of_ignored_columns() const {
    for (const ParamTable::Param& key : keys_.params()) {
      if (std::any_of(columns_.begin(), columns_.end(), [&](const Column& column) { return column.key == &key; }))
        continue;
      const auto title = std::find_if(header_.cells.begin(), header_.cells.end(), [&](const std::string& cell) {
        const std::string name = key_of_title(cell);
        return name.size() > key.name.size() && name.starts_with(key.name) && !is_letter(name[key.name.size()]) &&
               !find_key(name);
      });
      if (title != header_.cells.end())
        messages_.warnings.push_back(fmt::format(
            "line {}: the column `{}` is ignored; to use it as `{}`, give it that title, with any unit in brackets",
            header_.line, *title, key.name));
    }
  }

  /// The row below the header may give the units.
  void take_units_row() {
    if (sheet_.rows.empty()) return;
    const SheetRow& row = sheet_.rows[0];
    bool known = false;
    for (const Column& column : columns_) {
      const std::string& cell = row.cell(column.index);
      if (column.text ? !is_units_label(cell) : scan_number(cell).has_value()) return;
      known = known || standard_unit(column.kind, unit_in_cell(cell));
    }
    if (!known) return;
    for (Column& column : columns_)
      if (std::string unit = unit_in_cell(row.cell(column.index)); !unit.empty()) column.unit = std::move(unit);
    sheet_.rows.erase(sheet_.rows.begin());
  }

  /// An unquoted separator inside a cell shifts the rest of its row. A surplus number shows that; a surplus text may
  /// be a remark.
  void check_widths() {
    const std::size_t titles = header_.cells.size();
    const bool some_fit = std::any_of(sheet_.rows.begin(), sheet_.rows.end(),
                                      [&](const SheetRow& row) { return row.cells.size() == titles; });
    bool warned = false;
    for (const SheetRow& row : sheet_.rows) {
      if ((some_fit ? row.cells.size() : row.width()) <= titles) continue;
      const std::string problem = fmt::format("the row has {} cells, but the header has {}", row.cells.size(), titles);
      const std::string advice = "quote cells that contain the separator, such as numbers with decimal commas";
      if (scan_number(row.cell(titles)))
        messages_.diagnostics.error(messages_.place(row, titles), problem, advice);
      else if (!std::exchange(warned, true))
        messages_.warnings.push_back(fmt::format("line {}: {}; {}", row.line, problem, advice));
    }
  }

  std::optional<Value> read_row(const SheetRow& row) {
    Value map = Value::map(messages_.place(row, 0));
    std::size_t texts = 0;
    for (const Column& column : columns_) {
      const std::string& cell = row.cell(column.index);
      const Location at = messages_.place(row, column.index);
      if (column.text ? cell.empty() : is_missing(cell)) continue;
      texts += column.text;
      try {
        const std::string text = column.text ? cell : numbers_.quantity(cell, row.line, column.kind, column.unit);
        if (const std::string_view unit = example_unit(column.kind); !unit.empty() && text != "0" && is_number(text)) {
          messages_.diagnostics.error(
              at, fmt::format("`{}` lacks its unit", cell),
              fmt::format("give the unit in the column header, as in `{} ({})`, or in each cell", column.key->name,
                          unit));
          return map;
        }
        map.entries.push_back({column.key->name, at, Value::scalar(text, column.text, at)});
      } catch (const TableError& error) {
        messages_.diagnostics.error(at, error.what());
        return map;
      }
    }
    if (map.entries.empty()) return std::nullopt;
    if (columns_.size() > 1 && map.entries.size() == 1 && texts == 1)
      messages_.diagnostics.error(
          map.entries[0].at,
          fmt::format("{} has no value except its {}", map.entries[0].value.describe(), map.entries[0].key),
          "if this is a comment, begin the line with `#`");
    return map;
  }

  Sheet sheet_;  ///< after take_header(), only the data rows
  const ParamTable& keys_;
  const TableMessages& messages_;
  SheetNumbers numbers_;
  SheetRow header_;
  std::vector<Column> columns_;
};

}  // namespace

Value read_record_table(std::string_view text, const ParamTable& keys, const TableMessages& messages) {
  return RecordTable(text, keys, messages).read();
}

}  // namespace conclave

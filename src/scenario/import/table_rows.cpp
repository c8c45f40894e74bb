#include "scenario/import/table_rows.hpp"

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include "core/units.hpp"
#include "scenario/import/sheet.hpp"
#include "scenario/import/sheet_numbers.hpp"

namespace conclave {

namespace {

Location place(const SheetRow& row, std::size_t cell, std::uint32_t lines_before) {
  return {lines_before + static_cast<std::uint32_t>(row.line), static_cast<std::uint32_t>(cell + 1)};
}

// Lists of maps.

/// A column that is read.
struct KeyColumn {
  std::size_t cell = 0;
  const ParamTable::Param* key = nullptr;
  std::string unit;  ///< as the title says it
  bool text = false;
  bool bare = false;   ///< numbers without a unit
  bool whole = false;  ///< and without decimals
};

/// `Quality-least [%]` as `quality_least` and `%`.
std::pair<std::string, std::string> key_and_unit(const std::string& title) {
  const std::size_t bracket = title.find_first_of("([");
  std::string unit = bracket == std::string::npos ? "" : trimmed(std::string_view(title).substr(bracket + 1));
  unit = trimmed(std::string_view(unit).substr(0, unit.find_first_of(")]")));
  std::string key = trimmed(std::string_view(title).substr(0, bracket));
  for (char& c : key) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c | 0x20);
    if (c == ' ' || c == '-') c = '_';
  }
  return {std::move(key), std::move(unit)};
}

class Records {
 public:
  Records(std::string_view text, const ParamTable& keys, std::uint32_t lines_before, Diagnostics& diagnostics)
      : sheet_(read_sheet(text)),
        keys_(keys),
        lines_before_(lines_before),
        diagnostics_(diagnostics),
        numbers_(sheet_.separator) {}

  Value read() {
    const std::size_t head = find_head();
    read_titles(sheet_.rows[head]);
    for (std::size_t i = head + 1; i < sheet_.rows.size(); i++)
      for (const KeyColumn& column : columns_)
        if (!column.text) numbers_.learn(cell(sheet_.rows[i], column));
    Value list = Value::list();
    for (std::size_t i = head + 1; i < sheet_.rows.size(); i++)
      if (std::optional<Value> map = read_row(sheet_.rows[i])) list.items.push_back(std::move(*map));
    if (list.items.empty()) throw TableError("there are no rows below the titles");
    return list;
  }

 private:
  static std::string cell(const SheetRow& row, const KeyColumn& column) {
    return column.cell < row.cells.size() ? row.cells[column.cell] : std::string();
  }

  const ParamTable::Param* find_key(const std::string& name) const {
    for (const ParamTable::Param& param : keys_.params())
      if (param.name == name) return &param;
    return nullptr;
  }

  /// The row with most keys: titles of the whole table have none.
  std::size_t find_head() const {
    std::size_t best = 0;
    std::ptrdiff_t most = 0;
    for (std::size_t i = 0; i < sheet_.rows.size(); i++) {
      const std::vector<std::string>& cells = sheet_.rows[i].cells;
      const auto known = std::count_if(cells.begin(), cells.end(),
                                       [&](const std::string& title) { return find_key(key_and_unit(title).first); });
      if (known > most) best = i, most = known;
    }
    if (most == 0)
      throw TableError(
          fmt::format("no row has the titles of columns: expected some of {}", fmt::join(keys_.names(), ", ")));
    return best;
  }

  void read_titles(const SheetRow& head) {
    constexpr std::size_t kShortTitle = 4;  // shorter ones are near to anything
    for (std::size_t i = 0; i < head.cells.size(); i++) {
      auto [name, unit] = key_and_unit(head.cells[i]);
      const ParamTable::Param* key = find_key(name);
      const std::string near = key || name.size() < kShortTitle ? "" : nearest(name, keys_.names());
      if (!near.empty()) {
        diagnostics_.error(place(head, i, lines_before_), fmt::format("no column is called `{}`", head.cells[i]),
                           fmt::format("did you mean `{}`?", near));
      }
      if (!key) continue;
      if (std::any_of(columns_.begin(), columns_.end(), [&](const KeyColumn& other) { return other.key == key; }))
        diagnostics_.error(place(head, i, lines_before_), fmt::format("there are two columns `{}`", name));
      columns_.push_back({.cell = i,
                          .key = key,
                          .unit = std::move(unit),
                          .text = key->type == ParamType<std::string>::name(),
                          .bare = key->type.ends_with("number") || key->type == "integer",
                          .whole = key->type == "integer"});
    }
  }

  std::optional<Value> read_row(const SheetRow& row) {
    if (row.cells[0].starts_with('#')) return std::nullopt;
    Value map = Value::map(place(row, 0, lines_before_));
    std::size_t texts = 0;
    for (const KeyColumn& column : columns_) {
      const std::string written = cell(row, column);
      const Location at = place(row, column.cell, lines_before_);
      if (column.text ? written.empty() : is_gap(written)) continue;
      texts += column.text;
      map.entries.push_back(
          {column.key->name, at, column.text ? Value::scalar(written, true, at) : quantity(column, written, at)});
    }
    if (map.entries.empty()) return std::nullopt;
    if (columns_.size() > 1 && texts == map.entries.size() && texts == 1)
      diagnostics_.error(map.entries[0].at,
                         fmt::format("{} has nothing but its {}", map.entries[0].value.describe(), map.entries[0].key),
                         "if this is a remark, begin the line with `#`");
    return map;
  }

  Value quantity(const KeyColumn& column, const std::string& written, Location at) {
    std::string text = written;
    try {
      text = numbers_.plain(written);
      if (const std::size_t point = text.find('.');  // as programs save whole numbers where some are missing
          column.whole && point != std::string::npos && text.find_first_not_of('0', point + 1) == std::string::npos)
        text.resize(point);
    } catch (const TableError& error) {
      diagnostics_.error(at, error.what());
    }
    const bool lacks_unit = !column.bare && text.find_first_not_of("0123456789.") == std::string::npos;
    return Value::scalar(lacks_unit ? text + column.unit : text, false, at);
  }

  const Sheet sheet_;
  const ParamTable& keys_;
  const std::uint32_t lines_before_;
  Diagnostics& diagnostics_;
  SheetNumbers numbers_;
  std::vector<KeyColumn> columns_;
};

// Rows of numbers.

struct MatrixCell {
  std::string text;
  Location at;
};
using MatrixRow = std::vector<MatrixCell>;

/// Whether a cell can stand among numbers.
bool is_value(const MatrixCell& cell) {
  return is_gap(cell.text) ||
         (cell.text.find_first_of("eE") != 0 && cell.text.find_first_not_of("0123456789.,' -+eE") == std::string::npos);
}

std::size_t filled(const MatrixRow& row) {
  return static_cast<std::size_t>(
      std::count_if(row.begin(), row.end(), [](const MatrixCell& cell) { return !cell.text.empty(); }));
}

/// n, then n times n numbers in lines of any length; nothing if that is not what it is.
std::optional<std::vector<MatrixRow>> as_in_or_library(const std::vector<MatrixRow>& lines) {
  if (lines.size() < 2 || lines[0].size() != 1) return std::nullopt;
  if (std::all_of(lines.begin(), lines.end(), [](const MatrixRow& line) { return line.size() == 1; }))
    return std::nullopt;  // a column
  MatrixRow all;
  for (std::size_t i = 1; i < lines.size(); i++) all.insert(all.end(), lines[i].begin(), lines[i].end());
  const auto size = static_cast<std::size_t>(std::sqrt(static_cast<double>(all.size())) + 0.5);
  if (size * size != all.size() || lines[0][0].text != std::to_string(size)) return std::nullopt;
  std::vector<MatrixRow> rows;
  for (auto at = all.begin(); at != all.end(); at += static_cast<std::ptrdiff_t>(size))
    rows.emplace_back(at, at + static_cast<std::ptrdiff_t>(size));
  return rows;
}

class Matrix {
 public:
  Matrix(std::vector<MatrixRow> rows, char separator, Diagnostics& diagnostics)
      : rows_(std::move(rows)), diagnostics_(diagnostics), numbers_(separator) {}

  Value read() {
    leave_out_remarks();
    MatrixRow head;
    if (!rows_.empty() && has_titles()) {
      head = std::move(rows_[0]);
      rows_.erase(rows_.begin());
    }
    if (rows_.empty()) throw TableError("there are no rows of numbers");
    leave_out_names(head);
    Value list = Value::list();
    if (!head.empty()) {
      Value names = Value::list({}, head[0].at);
      for (const MatrixCell& cell : head) names.items.push_back(Value::scalar(cell.text, true, cell.at));
      list.items.push_back(std::move(names));
    }
    for (const MatrixRow& row : rows_)
      for (const MatrixCell& cell : row) numbers_.learn(cell.text);
    const std::size_t columns = head.empty() ? rows_[0].size() : head.size();
    for (const MatrixRow& row : rows_) list.items.push_back(read_row(row, columns));
    return list;
  }

 private:
  /// Lines above and below with a single text.
  void leave_out_remarks() {
    std::size_t widest = 0;
    for (const MatrixRow& row : rows_) widest = std::max(widest, filled(row));
    if (widest > 1) std::erase_if(rows_, [](const MatrixRow& row) { return filled(row) == 1 && !is_value(row[0]); });
  }

  /// Whether the first row has the columns' names.
  bool has_titles() const {
    const MatrixRow& first = rows_[0];
    const std::size_t from = first.size() > 1 ? 1 : 0;
    const auto texts = std::count_if(first.begin() + static_cast<std::ptrdiff_t>(from), first.end(),
                                     [](const MatrixCell& cell) { return !is_value(cell); });
    const bool corner = first[0].text.empty() || !is_value(first[0]);
    if (corner && 2 * static_cast<std::size_t>(texts) > first.size() - from) return true;  // a single one is a mistake
    return corner && rows_.size() > 1 && from == 1 && counts_up(first, 1);
  }
  /// 1, 2, 3 or 0, 1, 2: numbers as names.
  static bool counts_up(const MatrixRow& row, std::size_t from) {
    for (const std::size_t first : {std::size_t{0}, std::size_t{1}}) {
      bool all = true;
      for (std::size_t i = from; i < row.size(); i++) all = all && row[i].text == std::to_string(i - from + first);
      if (all) return true;
    }
    return false;
  }

  /// Leaves columns out that hold no numbers: names of rows, remarks, and what a separator at the end of each line
  /// makes.
  void leave_out_names(MatrixRow& head) {
    const std::size_t widest = std::max_element(rows_.begin(), rows_.end(), [](const auto& a, const auto& b) {
                                 return a.size() < b.size();
                               })->size();
    const bool titled = !head.empty();
    if (titled && head.size() + 1 == rows_[0].size() && has_names(0, titled))
      head.insert(head.begin(), MatrixCell{"", head[0].at});  // some programs leave out the cell above the rows' names
    for (std::size_t i = widest; i-- > 0;) {
      const bool untitled = titled ? i >= head.size() || head[i].text.empty() : i + 1 == widest;
      if (!has_names(i, titled) && !(untitled && is_blank(i))) continue;
      for (MatrixRow& row : rows_) leave_out(i, row);
      leave_out(i, head);
    }
  }
  static void leave_out(std::size_t column, MatrixRow& row) {
    if (column < row.size()) row.erase(row.begin() + static_cast<std::ptrdiff_t>(column));
  }

  bool is_blank(std::size_t column) const {
    return std::all_of(rows_.begin(), rows_.end(),
                       [&](const MatrixRow& row) { return column >= row.size() || row[column].text.empty(); });
  }

  /// Whether most cells of a column are texts. A single one, or one that begins like a number, is a mistake.
  bool has_names(std::size_t column, bool titled) const {
    MatrixRow texts, all;
    for (const MatrixRow& row : rows_) {
      if (column >= row.size()) continue;
      all.push_back(row[column]);
      if (!is_value(row[column])) texts.push_back(row[column]);
    }
    const auto like_number = [](const MatrixCell& cell) { return cell.text[0] >= '0' && cell.text[0] <= '9'; };
    if (2 * texts.size() > rows_.size()) return column == 0 || std::none_of(texts.begin(), texts.end(), like_number);
    constexpr std::size_t kCountMin = 3;  // fewer could be costs
    return column == 0 && titled && all.size() >= kCountMin && counts_up(all, 0);
  }

  Value read_row(const MatrixRow& row, std::size_t columns) {
    std::string text;
    for (const MatrixCell& cell : row) text += (text.empty() ? "" : " ") + number(cell);
    const Location at = row.empty() ? Location() : row[0].at;
    if (row.size() != columns)
      diagnostics_.error(at, fmt::format("{} numbers in a row, {} in the first", row.size(), columns),
                         "write `-` where there is none");
    return Value::scalar(std::move(text), false, at);
  }

  std::string number(const MatrixCell& cell) {
    if (is_gap(cell.text)) return "-";
    std::string plain = cell.text;
    try {
      plain = numbers_.plain(cell.text);
    } catch (const TableError& error) {
      diagnostics_.error(cell.at, error.what());
    }
    Factor read;
    if (const auto failed = parse(plain, read)) {
      diagnostics_.error(cell.at, failed->problem, "expected " + failed->expected + ", or `-` where there is none");
      return "-";
    }
    return plain;
  }

  std::vector<MatrixRow> rows_;
  Diagnostics& diagnostics_;
  SheetNumbers numbers_;
};

}  // namespace

Value records_in(std::string_view text, const ParamTable& keys, std::uint32_t lines_before, Diagnostics& diagnostics) {
  return Records(text, keys, lines_before, diagnostics).read();
}

Value matrix_in(std::string_view text, std::uint32_t lines_before, Diagnostics& diagnostics) {
  const Sheet sheet = read_sheet(text);
  std::vector<MatrixRow> rows;
  for (const SheetRow& row : sheet.rows) {
    MatrixRow cells;
    for (std::size_t i = 0; i < row.cells.size(); i++) cells.push_back({row.cells[i], place(row, i, lines_before)});
    rows.push_back(std::move(cells));
  }
  if (sheet.separator == ' ')
    if (std::optional<std::vector<MatrixRow>> regrouped = as_in_or_library(rows)) rows = std::move(*regrouped);
  return Matrix(std::move(rows), sheet.separator, diagnostics).read();
}

}  // namespace conclave

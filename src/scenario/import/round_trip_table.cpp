#include "scenario/import/round_trip_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "core/diagnostics.hpp"
#include "core/units.hpp"

namespace conclave {

namespace {

/// A point for the decimals, whatever they were written with, and no finer than a nanosecond.
std::string plain_number(const std::string& number) {
  const std::size_t decimals = number.find_last_of(".,");
  std::string plain;
  for (std::size_t i = 0; i < number.size(); i++) {
    if (i == decimals)
      plain += '.';
    else if (number[i] != '.' && number[i] != ',')
      plain += number[i];
  }
  constexpr std::size_t kDecimalsMax = 6;
  const std::size_t point = plain.find('.');
  if (point != std::string::npos) plain.resize(std::min(plain.size(), point + 1 + kDecimalsMax));
  if (plain.ends_with('.')) plain.pop_back();
  return plain.starts_with('.') ? "0" + plain : plain;
}

/// A time with its unit, or a number of milliseconds; nothing if the text is none.
std::optional<Duration> read_time(const std::string& cell) {
  const std::size_t end = std::min(cell.find_first_not_of("0123456789.,"), cell.size());
  if (end == 0) return std::nullopt;
  std::string unit = trimmed(std::string_view(cell).substr(end));
  for (const std::string_view micro : {"µs", "μs"})
    if (unit == micro) unit = "us";
  Duration time{};
  if (parse(plain_number(cell.substr(0, end)) + (unit.empty() ? "ms" : unit), time)) return std::nullopt;
  return time;
}

class Table {
 public:
  explicit Table(std::vector<SheetRow> rows) : rows_(std::move(rows)) {}

  RoundTripTable read() {
    const std::size_t head = find_head();
    read_names(rows_[head]);
    times_.assign(names_.size(), std::vector<std::optional<Duration>>(names_.size()));
    for (std::size_t i = head + 1; i < rows_.size(); i++) read_row(rows_[i]);
    return {names_, round_trips()};
  }

 private:
  /// The row that names the place whose times come first: titles do not.
  std::size_t find_head() const {
    const SheetRow* timed = nullptr;
    for (const SheetRow& row : rows_) {
      if (std::none_of(row.cells.begin() + 1, row.cells.end(),
                       [](const std::string& cell) { return read_time(cell).has_value(); }))
        continue;
      for (const SheetRow* head = rows_.data(); head != &row; head++)
        if (std::find(head->cells.begin(), head->cells.end(), row.cells[0]) != head->cells.end())
          return static_cast<std::size_t>(head - rows_.data());
      if (!timed) timed = &row;
    }
    if (!timed) throw TableError("there is no row with round-trip times, such as `Tokyo, 1.2, 230.5`");
    throw TableError(fmt::format("line {}: there are times for `{}`, but no row above names the places", timed->line,
                                 timed->cells[0]));
  }

  void read_names(const SheetRow& head) {
    // Some programs leave out the cell above the rows' names: then all others stand one too far to the left.
    const SheetRow& next = rows_[static_cast<std::size_t>(&head - rows_.data()) + 1];
    before_ = next.cells.size() == head.cells.size() + 1 && !head.cells[0].empty() ? 0 : 1;
    for (std::size_t i = before_; i < head.cells.size(); i++) {
      const std::string& name = head.cells[i];
      if (name.empty()) continue;
      if (std::find(names_.begin(), names_.end(), name) != names_.end())
        throw TableError(fmt::format("line {}: there are two columns `{}`", head.line, name));
      names_.push_back(name);
      columns_.push_back(i + 1 - before_);
    }
  }

  void read_row(const SheetRow& row) {
    const auto found = std::find(names_.begin(), names_.end(), row.cells[0]);
    if (found == names_.end()) {
      if (row.filled() < 2) return;  // a remark below the table
      throw TableError(fmt::format("line {}: no column is called `{}`; {}", row.line, row.cells[0],
                                   suggestion(row.cells[0], names_)));
    }
    const auto from = static_cast<std::size_t>(found - names_.begin());
    for (std::size_t to = 0; to < names_.size(); to++) {
      if (columns_[to] >= row.cells.size() || is_gap(row.cells[columns_[to]])) continue;
      const std::string& cell = row.cells[columns_[to]];
      times_[from][to] = read_time(cell);
      if (!times_[from][to])
        throw TableError(
            fmt::format("line {}: `{}` from `{}` to `{}` is no round-trip time: expected milliseconds, or a "
                        "time with its unit",
                        row.line, cell, names_[from], names_[to]));
    }
  }

  std::vector<std::vector<Duration>> round_trips() const {
    const std::size_t n = names_.size();
    std::vector<std::vector<Duration>> all(n, std::vector<Duration>(n));
    for (std::size_t a = 0; a < n; a++) {
      Duration nearest = kRoundTripWithin;
      for (std::size_t b = 0; b < n; b++) {
        if (a == b) continue;
        const std::optional<Duration>&there = times_[a][b], &back = times_[b][a];
        if (!there && !back)
          throw TableError(fmt::format("there is no round-trip time between `{}` and `{}`", names_[a], names_[b]));
        all[a][b] = there && back ? (*there + *back) / 2 : there.value_or(back.value_or(Duration()));
        nearest = std::min(nearest, all[a][b]);
      }
      // Nothing takes no time: a zero there was not measured.
      all[a][a] = times_[a][a] && *times_[a][a] > Duration() ? *times_[a][a] : nearest;
    }
    return all;
  }

  std::vector<SheetRow> rows_;
  std::vector<std::string> names_;
  std::vector<std::size_t> columns_;  ///< by name: place of its cells in the rows
  std::size_t before_ = 1;            ///< cells of the row of names before the first name
  std::vector<std::vector<std::optional<Duration>>> times_;
};

}  // namespace

RoundTripTable read_round_trips(std::string_view text) {
  return Table(read_sheet(text).rows).read();
}

}  // namespace conclave

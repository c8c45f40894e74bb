#include "protocols/auction/own_data.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/text/wording.hpp"

namespace conclave {

namespace {

Location place_of_key(const Value& written, std::string_view key) {
  const Value* value = written.is_map() ? written.find(key) : nullptr;
  return value ? value->at : written.at;
}

bool says_none(std::string_view text) {
  return text == "-" || text.empty();
}

/// Returns the number of rows before that of the first agent.
std::size_t names_above(const CostTable& table) {
  return table[0].names.empty() ? 0 : 1;
}

/// Rounds a number with more than six decimals to millionths. Any other text stays as it is.
std::string rounded_cost(const std::string& text) {
  constexpr std::size_t kDecimals = 6;
  const std::size_t point = text.find('.');
  double number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
  const bool long_decimal = point != std::string::npos && text.size() - point - 1 > kDecimals;
  return long_decimal && failed == std::errc() && end == text.data() + text.size() ? fmt::format("{:.6f}", number)
                                                                                   : text;
}

/// Appends a cell to the row. Returns false if the text is neither a cost nor `-`.
bool read_cost(const std::string& text, CostRow& row) {
  Factor cost;
  if (says_none(text)) {
    row.costs.emplace_back();
  } else if (parse(rounded_cost(text), cost)) {
    return false;
  } else {
    row.costs.emplace_back(static_cast<Millionths>(cost.millionths));
  }
  return true;
}

/// Errors call a cell `noun`, and the table `key`.
std::optional<CostRow> read_table_row(const Value& value, std::string_view noun, std::string_view key,
                                      Diagnostics& diagnostics) {
  CostRow row;
  if (value.is_scalar()) {
    std::string_view rest = value.text;
    while (!rest.empty()) {
      const std::string cell(rest.substr(0, rest.find(' ')));
      rest.remove_prefix(std::min(rest.size(), cell.size() + 1));
      if (!cell.empty() && !read_cost(cell, row)) {
        diagnostics.error(value.at, fmt::format("`{}` is no {}", cell, noun),
                          "expected numbers, or `-`, with blanks between");
        return std::nullopt;
      }
    }
    return row;
  }

  if (!value.is_list()) {
    params_detail::wrong_type(value, fmt::format("a row of {}", key), diagnostics);
    return std::nullopt;
  }

  const Value* name = nullptr;
  for (const Value& cell : value.items) {
    if (cell.is_scalar() && !(cell.quoted && !says_none(cell.text)) && read_cost(cell.text, row)) continue;
    row.names.push_back(cell.text);
    name = &cell;
  }

  if (name && !row.costs.empty()) {
    diagnostics.error(name->at, fmt::format("found {} among {}", name->describe(), key),
                      "expected a number, or `-` for what it cannot do");
    return std::nullopt;
  }
  return row;
}

void check_table_rows(const CostTable& table, std::string_view key, const Deployment& deployment, const Value& written,
                      Diagnostics& diagnostics) {
  if (table.empty()) return;

  const Value* list = written.is_map() ? written.find(key) : nullptr;
  const std::size_t first = names_above(table), columns = first ? table[0].names.size() : table[0].costs.size();
  for (std::size_t i = first; i < table.size(); i++) {
    const std::size_t costs = table[i].costs.size();
    if (costs == columns && costs > 0) continue;
    return diagnostics.error(list && i < list->items.size() ? list->items[i].at : written.at,
                             fmt::format("{} {} in a row, expected {}", costs, key, std::max<std::size_t>(1, columns)));
  }

  // A larger `count` would hide a table of pairs, each of whose rows would become an agent.
  const std::size_t rows = table.size() - first;
  const std::uint32_t agents = deployment.group.agents.count;
  if (rows <= agents) return check_one_each(rows, key, deployment, written, diagnostics);
  diagnostics.error(
      place_of_key(written, key),
      fmt::format("`{}` is about {}, and `{}` has {}", key, counted(rows, "agent"), deployment.group.name, agents),
      fmt::format("expected one row for each agent; if each row of a file is one pair of an agent and a "
                  "task, write `{{ file: FILE, columns: {{ agent: TITLE, task: TITLE, {}: TITLE }} }}`",
                  key == "costs" ? "cost" : "quality"));
}

}  // namespace

std::optional<Coordinate> ParamType<Coordinate>::read(const Value& value, Diagnostics& diagnostics) {
  if (!value.is_scalar()) {
    params_detail::wrong_type(value, "a number", diagnostics);
    return std::nullopt;
  }

  const bool negative = value.text.starts_with('-');
  Factor size;
  if (const auto failed = parse(std::string_view(value.text).substr(negative ? 1 : 0), size)) {
    diagnostics.error(value.at, failed->problem, "expected " + failed->expected);
    return std::nullopt;
  }

  const auto amount = static_cast<Millionths>(size.millionths);
  return Coordinate{negative ? -amount : amount};
}

Value ParamType<Coordinate>::write(const Coordinate& coordinate) {
  const bool negative = coordinate.value < 0;
  const Factor size{static_cast<std::uint64_t>(negative ? -coordinate.value : coordinate.value)};
  return Value::scalar((negative ? "-" : "") + text(size));
}

std::optional<Place> place_at(const std::optional<Coordinate>& x, const std::optional<Coordinate>& y) {
  if (!x && !y) return std::nullopt;
  return Place{x.value_or(Coordinate()).value, y.value_or(Coordinate()).value};
}

std::optional<CostRow> ParamType<CostRow>::read(const Value& value, Diagnostics& diagnostics) {
  return read_table_row(value, "cost", "costs", diagnostics);
}

std::optional<QualityRow> ParamType<QualityRow>::read(const Value& value, Diagnostics& diagnostics) {
  std::optional<CostRow> cells = read_table_row(value, "quality", "qualities", diagnostics);
  return cells ? std::optional(QualityRow{std::move(*cells)}) : std::nullopt;
}

Value ParamType<CostRow>::write(const CostRow& row) {
  Value names = Value::list();
  for (const std::string& name : row.names) names.items.push_back(Value::scalar(name, true));
  if (!row.names.empty()) return names;

  std::string costs;
  for (const std::optional<Millionths>& cost : row.costs)
    costs += (costs.empty() ? "" : " ") + (cost ? text(Factor{static_cast<std::uint64_t>(*cost)}) : std::string("-"));
  return Value::scalar(std::move(costs));
}

void check_costs(const CostTable& table, const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
  check_table_rows(table, "costs", deployment, written, diagnostics);
}

void check_qualities(const QualityTable& table, const Deployment& deployment, const Value& written,
                     Diagnostics& diagnostics) {
  CostTable cells;
  for (const QualityRow& row : table) cells.push_back(row.cells);
  check_table_rows(cells, "qualities", deployment, written, diagnostics);
}

void check_column(const CostTable& table, const std::string& task, const Value& written, Diagnostics& diagnostics) {
  if (table.empty() || table[0].names.empty() || task == kUnnamedTask) return;
  const std::vector<std::string>& names = table[0].names;
  if (!cost_column(names, task))
    diagnostics.error(place_of_key(written, "costs"), fmt::format("`costs` has no column `{}`", task),
                      suggestion(task, names));
}

KnownCosts costs_of(const CostTable& table, std::size_t rank) {
  if (table.empty()) return {};
  return {.tasks = table[0].names,
          .costs = table[rank + names_above(table)].costs,
          .task_index = CostColumnIndex(table[0].names)};
}

std::optional<KnownQualities> qualities_of(const QualityTable& table, std::size_t rank) {
  if (table.empty()) return std::nullopt;
  const std::vector<std::string>& names = table[0].cells.names;
  return KnownQualities{.tasks = names,
                        .qualities = table[rank + (names.empty() ? 0 : 1)].cells.costs,
                        .task_index = CostColumnIndex(names)};
}

void check_one_each(std::size_t entries, std::string_view key, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
  const std::uint32_t agents = deployment.group.agents.count;
  if (entries != 0 && entries != agents)
    diagnostics.error(
        place_of_key(written, key),
        fmt::format("`{}` is about {}, and `{}` has {}", key, counted(entries, "agent"), deployment.group.name, agents),
        fmt::format("expected `count: {}`, or a row for each agent", entries));
}

}  // namespace conclave

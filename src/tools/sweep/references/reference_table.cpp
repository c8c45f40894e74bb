#include "tools/sweep/references/reference_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/tables/table.hpp"
#include "tools/sweep/design/presentation.hpp"
#include "tools/sweep/design/unit_conversion.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"

namespace conclave {

namespace {

/// The table reader has no kind for rates, so these are amounts.
QuantityKind column_kind(const std::string& unit, bool is_share) {
  if (is_share) return QuantityKind::probability;
  for (const QuantityKind kind : {QuantityKind::duration, QuantityKind::size, QuantityKind::bandwidth,
                                  QuantityKind::speed, QuantityKind::probability})
    if (standard_unit(kind, unit)) return kind;
  return QuantityKind::amount;
}

/// Says what is expected of a cell whose unit `found` cannot be converted to `wanted`. `found` may be empty.
std::string expected_unit_text(const std::string& found, const std::string& wanted) {
  if (!has_dimension(wanted)) return "no unit";

  std::vector<std::string> examples{"us",   "ms",   "s",  "B",  "kB",  "MB",  "kbps",
                                    "Mbps", "Gbps", "Mf", "Gf", "1/s", "kB/s"};
  std::erase_if(examples, [&](const std::string& unit) { return unit == wanted || !unit_factor(unit, wanted); });
  examples.insert(examples.begin(), wanted);

  const std::string place = found.empty() ? "in the cell or the title" : fmt::format("instead of `{}`", found);
  return fmt::format("a unit such as `{}` {}", join_text(examples, "`, `"), place);
}

/// A reference can have units that tables do not know, such as `MB/s`. They reach the caller as the unit of the cell.
std::string quantity_in_any_unit(Table& table, Table::Cell cell) {
  const std::string& unit = cell.source->match.unit;
  const QuantityKind kind = table.column(cell.source->match.column).kind;
  const std::string with_unit = *cell.text + " " + unit;
  if (has_known_units(kind) && is_number(*cell.text) && is_letter(unit[0]) && !parse_scaled_unit(kind, unit))
    cell.text = &with_unit;
  return table.quantity(cell);
}

/// The columns are the sweep's parameters in their order, and then the metric.
class ReferenceTable {
 public:
  ReferenceTable(const MetricSpec& metric, const SweepPlan& plan, FileReport& report) : plan_(plan), report_(report) {
    const auto presentation = parse_json<nlohmann::ordered_json>(plan.presentation);
    for (const auto& each : presentation.at("metrics"))
      metrics_.push_back({.name = each.at("name"), .titles = {each.value("name", ""), each.value("label", "")}});

    PointStatistics labels;
    labels.present(plan);
    for (const std::string& path : plan.paths) add_parameter(path, labels.label(path, plan.paths));

    Column& own = columns_.emplace_back(*std::ranges::find(metrics_, metric.name, &Column::name));
    if (own.titles.front() == own.titles.back()) own.titles.pop_back();
    own.kind = column_kind(metric.unit, is_share_metric(metric));
    units_.push_back(metric.unit);
  }

  ReferenceValues read(std::string_view text) {
    const TableRows rows = read_rows(decoded_text(text), columns_, report_);
    if (rows.rows.empty()) throw TableError("there are no rows below the header");
    Table table(rows, columns_, report_);

    const std::size_t metric = plan_.paths.size();
    table.require(metric);
    for (std::size_t column = 0; column < metric; column++)
      if (table.find(column)) parameters_.push_back(column);

    std::map<Key, Row> by_key;
    for (std::size_t row = 0; row < table.size(); row++) {
      if (!table.cell(row, metric).has_value()) continue;
      const Key key = key_of_row(table, row);
      const auto [first, is_new] = by_key.try_emplace(key, Row{number(table, row, metric), table.place(row).line});
      if (!is_new)
        throw CellError(table.place(row),
                        fmt::format("this row has the same parameters as line {}", first->second.line),
                        fmt::format("expected columns that tell them apart, among {}; {}", listed_names(plan_.paths),
                                    table.other_titles()));

      for (const std::size_t column : parameters_)
        if (const std::string* cell = table.cell(row, column).text)
          first->second.parameters += fmt::format(", {} `{}`", columns_[column].name, cut_off(*cell, kQuotedBytesMax));
    }

    warn_of_unread_columns(table);
    return values_at_points(by_key);
  }

 private:
  static constexpr std::size_t kQuotedBytesMax = 60;

  using Key = std::vector<std::string>;
  struct Row {
    double value = 0;
    std::uint32_t line = 0;
    std::string parameters{};  ///< The cells are quoted for a message.
  };

  /// A title is the parameter's label, or an unambiguous end of its path that names no metric.
  void add_parameter(const std::string& path, const std::string& label) {
    Column column{.name = short_parameter_name(path, plan_.paths), .titles = {label}};
    for (std::size_t start = 0; start < path.size(); start++)
      if ((start == 0 || path[start - 1] == '.') && resolve_parameter(path.substr(start), plan_.paths) == path)
        column.titles.push_back(path.substr(start));
    std::erase_if(column.titles, [&](const std::string& title) { return !match_title(metrics_, title).empty(); });

    bool is_numeric = true;
    Quantity::Kind kind = path.ends_with("workload.rate") ? Quantity::Kind::rate : Quantity::Kind::integer;
    for (const Point& point : plan_.points) {
      const std::string* value = point.find(path);
      const std::optional<Quantity> quantity = value ? parse_quantity(*value) : Quantity();
      is_numeric = is_numeric && quantity;
      if (quantity) kind = std::max(kind, quantity->kind);
    }

    if (is_numeric) column.kind = column_kind(base_unit(kind), kind == Quantity::Kind::probability);
    columns_.push_back(std::move(column));
    units_.push_back(base_unit(kind));
  }

  /// Returns the cell's value in the unit of its column.
  double number(Table& table, std::size_t row, std::size_t column) {
    const Table::Cell cell = table.cell(row, column);
    const std::string text = quantity_in_any_unit(table, cell), &wanted = units_[column];
    const auto reject = [&](const std::string& expected) {
      return CellError(cell.at, fmt::format("found `{}` below `{}`, expected {}", cut_off(*cell.text, kQuotedBytesMax),
                                            cell.source->title, expected));
    };

    double value = 0;
    const auto [suffix, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc() || !std::isfinite(value)) throw reject("a number");

    std::string unit = *suffix != '\0' ? suffix : cell.source->match.unit;
    if (unit != wanted && unit_factor(standard_rate_unit(unit), wanted)) unit = standard_rate_unit(unit);
    if (unit == "%") {
      value /= 100;
      unit.clear();
    } else if (*suffix != '\0' && !has_dimension(unit) && unit != wanted) {
      throw reject("a number");
    } else if (columns_[column].kind == QuantityKind::probability && value > 1) {
      throw reject("a share of at most 1, or `%` in the cell or the title");
    }

    const std::optional<double> factor = unit_factor(unit, wanted);
    if (!factor && value != 0) throw reject(expected_unit_text(unit, wanted));

    const std::string word = unit.substr(0, unit.find('/'));
    const bool is_converted = has_dimension(word) || (is_physical_unit(unit) && is_physical_unit(wanted));
    if (word != "1" && word != wanted.substr(0, wanted.find('/')) && !is_converted) {
      if (const std::optional<double> count = counting_factor(word)) {
        if (!has_dimension(unit)) value *= *count;  // The factor of a rate includes its count.
      } else if (unknown_words_.insert(word).second) {
        report_.warnings.push_back(
            fmt::format("line {}: `{}` is no known unit, so it counts as 1", cell.at.line, word));
      }
    }
    return value / factor.value_or(1);
  }

  /// The text hides the rounding errors of a conversion.
  static std::string number_key(double value) { return fmt::format("{:.12g}", value); }

  Key key_of_row(Table& table, std::size_t row) {
    Key key;
    for (const std::size_t column : parameters_) {
      const Table::Cell cell = table.cell(row, column);
      if (!cell.text || cell.text->empty()) {
        key.emplace_back();
      } else {
        key.push_back(columns_[column].kind == QuantityKind::text ? *cell.text
                                                                  : number_key(number(table, row, column)));
      }
    }
    return key;
  }

  Key key_of_point(const Point& point) const {
    Key key;
    for (const std::size_t column : parameters_) {
      const std::string* value = point.find(plan_.paths[column]);
      if (!value) {
        key.emplace_back();
      } else {
        key.push_back(columns_[column].kind == QuantityKind::text
                          ? shown_value(*value)
                          : number_key(parse_quantity(*value).value_or(Quantity()).number()));
      }
    }
    return key;
  }

  ReferenceValues values_at_points(const std::map<Key, Row>& rows) {
    ReferenceValues values;
    std::map<Key, Row> unmatched = rows;
    for (const Point& point : plan_.points) {
      const auto row = rows.find(key_of_point(point));
      if (row == rows.end()) continue;
      values.emplace_back(point.key(), row->second.value);
      unmatched.erase(row->first);
    }

    if (!unmatched.empty())
      report_.warnings.push_back(fmt::format("not shown: {} for which the sweep has no point, such as line {}{}",
                                             counted(unmatched.size(), "row"), unmatched.begin()->second.line,
                                             unmatched.begin()->second.parameters));
    return values;
  }

  /// An unread column may be meant for a parameter that has none.
  void warn_of_unread_columns(const Table& table) {
    std::vector<std::string> titles;
    for (const TableRows::Other& other : table.unread())
      if (match_title(metrics_, other.title).empty()) titles.push_back(other.title);

    if (!titles.empty() && parameters_.size() < plan_.paths.size())
      report_.warnings.push_back("these columns name no parameter or metric, and are ignored: " + listed_names(titles));
  }

  const SweepPlan& plan_;
  FileReport& report_;
  std::vector<Column> metrics_;  ///< One table can serve all metrics of the sweep.
  std::vector<Column> columns_;
  std::vector<std::string> units_;       ///< Each column's numbers are converted to its unit.
  std::vector<std::size_t> parameters_;  ///< The table has these columns of parameters.
  std::set<std::string> unknown_words_;
};

}  // namespace

ReferenceValues read_reference_table(std::string_view text, const MetricSpec& metric, const SweepPlan& plan,
                                     FileReport& report) {
  return ReferenceTable(metric, plan, report).read(text);
}

}  // namespace conclave

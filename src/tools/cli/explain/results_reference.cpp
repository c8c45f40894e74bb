#include "tools/cli/explain/results_reference.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "core/results/metric_catalogue.hpp"
#include "tools/cli/explain/work_kinds.hpp"

namespace conclave {

namespace {

/// The objects of the common keys that have a table of their own.
constexpr std::array<std::string_view, 7> kCommonResultObjects{
    "performance", "work.KIND", "work_timing.KIND", "over_time.KIND", "metrics", "checks[]", "instances.GROUP"};

/// A key's last name, with its range if it has a particular one.
std::string marked_key(std::string_view name, const MetricInfo& metric) {
  const std::string_view range = declared_range(metric.path);
  return range.empty() ? fmt::format("`{}`", name) : fmt::format("`{}` ({})", name, range);
}

/// A table with one row for each series of keys that share their meaning.
class ResultKeyTable {
 public:
  /// `key` is the metric's path below the heading of the table.
  void add(std::string_view key, const MetricInfo& metric) {
    const std::size_t dot = key.rfind('.');
    const std::string_view parent = dot == key.npos ? std::string_view() : key.substr(0, dot);
    const std::string_view name = dot == key.npos ? key : key.substr(dot + 1);

    if (rows_.empty() || rows_.back().meaning != metric.meaning) rows_.push_back({"", metric.meaning});
    std::string& keys = rows_.back().keys;
    if (!keys.empty() && parent == parent_) {
      keys += ", ";
    } else {
      if (!keys.empty()) keys += "<br>";
      if (!parent.empty()) keys += fmt::format("`{}`: ", parent);
    }
    keys += marked_key(name, metric);
    parent_ = parent;
  }

  std::string text() const {
    std::string out = "| keys | meaning |\n|---|---|\n";
    for (const Row& row : rows_) out += fmt::format("| {} | {} |\n", row.keys, row.meaning);
    return out + "\n";
  }

 private:
  struct Row {
    std::string keys;
    std::string_view meaning;
  };

  std::vector<Row> rows_;
  std::string parent_;  ///< the object that holds the last key
};

bool is_key_of(const MetricInfo& metric, std::string_view object) {
  return metric.path.starts_with(fmt::format("{}.", object));
}

std::string table_of_object(std::string_view object, const std::vector<MetricInfo>& metrics) {
  ResultKeyTable table;
  for (const MetricInfo& metric : metrics)
    if (is_key_of(metric, object)) table.add(std::string_view(metric.path).substr(object.size() + 1), metric);
  return table.text();
}

std::string table_of_other_keys(const std::vector<MetricInfo>& metrics) {
  ResultKeyTable table;
  for (const MetricInfo& metric : metrics) {
    const auto holds_it = [&metric](std::string_view object) { return is_key_of(metric, object); };
    if (!holds_it("outcome") && std::ranges::none_of(kCommonResultObjects, holds_it)) table.add(metric.path, metric);
  }
  return table.text();
}

std::string tables_of_work_kinds() {
  std::string main_kinds = "| kind | unit | started | completed | failed |\n|---|---|---|---|---|\n";
  std::string auxiliary_kinds = "| auxiliary kind | unit | completed | failed |\n|---|---|---|---|\n";
  for (const auto& [name, unit, started, completed, failed] : work_kind_meanings()) {
    if (started.empty()) {
      auxiliary_kinds += fmt::format("| `{}` | {} | {} | {} |\n", name, unit, completed, failed);
    } else {
      main_kinds += fmt::format("| `{}` | {} | {} | {} | {} |\n", name, unit, started, completed, failed);
    }
  }
  return fmt::format("{}\n{}\n", main_kinds, auxiliary_kinds);
}

}  // namespace

std::string results_reference() {
  const std::vector<MetricInfo> metrics = all_metrics();
  std::string out = "## Kinds of work\n\n" + tables_of_work_kinds();

  out += "## Common keys\n\n";
  for (const std::string_view object : kCommonResultObjects) {
    const std::string_view heading = object.substr(0, object.find_first_of(".["));
    out += fmt::format("### {}\n\nThese keys are below `{}`.\n\n{}", heading, object, table_of_object(object, metrics));
  }
  out += "### Other keys\n\n" + table_of_other_keys(metrics);

  for (const OutcomeKeys& each : declared_outcomes()) {
    const std::string object = fmt::format("outcome.{}", each.outcome);
    out += fmt::format("## {}\n\n{}", object, table_of_object(object, metrics));
  }
  return out;
}

}  // namespace conclave

#include "tools/sweep/storage/export.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/text/csv.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "tools/sweep/statistics/summary.hpp"
#include "tools/sweep/storage/series_names.hpp"

namespace conclave {

namespace {

/// Integers without an exponent, other numbers as short as they can be read back.
std::string number_text(double value) {
  constexpr double kExact = 9007199254740992.0;
  if (value == static_cast<double>(static_cast<std::int64_t>(value)) && value > -kExact && value < kExact)
    return fmt::format("{}", static_cast<std::int64_t>(value));
  return fmt::format("{}", value);
}

class Exporter {
 public:
  Exporter(const Store& store, const SweepPlan& plan, const ExportOptions& options)
      : store_(store), options_(options), plan_(plan) {}

  template <class Visit>
  void each_run(Visit&& visit) const {
    store_.each_run([&](RunRecord&& run) {
      if (!plan_.includes(run)) return;  // of repetitions that are asked for no longer
      if (!options_.where.has(plan_.points[run.point], run)) return;
      std::ranges::stable_sort(run.metrics, MetricNameOrder(), &Metric::name);
      visit(run);
    });
  }

  std::vector<std::string> head() const {
    std::vector<std::string> cells{"sweep", "point"};
    for (const std::string& path : plan_.paths)
      cells.push_back(path == kSeedPath ? "first_seed" : path == kScenarioPath ? "scenario_file" : path);
    cells.insert(cells.end(),
                 {"repetition", "seed", "status", "reason", "verdict", "fingerprint", "decisions_fingerprint"});
    return cells;
  }

  std::vector<std::string> cells(const RunRecord& run) const {
    std::vector<std::string> cells{plan_.sweep, fmt::format("{}", run.point)};
    for (const std::string& path : plan_.paths) {
      const std::string* value = plan_.points[run.point].find(path);
      cells.push_back(value ? shown_value(*value) : "");
    }
    for (std::string cell : {fmt::format("{}", repetition(run)), fmt::format("{}", run.seed), run.status, run.reason,
                             run.verdict, run.fingerprint, run.decisions_fingerprint})
      cells.push_back(std::move(cell));
    return cells;
  }

  std::vector<std::string> tail_head() const {
    std::vector<std::string> cells{"key", "version", "program", "scenario", "content"};
    if (options_.times) cells.insert(cells.end(), {"wall_time_s", "host"});
    cells.insert(cells.end(), {"failed_checks", "warnings", "notes"});
    return cells;
  }

  std::vector<std::string> tail(const RunRecord& run) const {
    const Provenance& from = plan_.provenance;
    std::vector<std::string> cells{run.key, from.version, from.program, scenario_of(run), from.content};
    if (options_.times) cells.insert(cells.end(), {fmt::format("{:.6f}", run.wall_time_s), run.host});
    cells.insert(cells.end(), {failed_check_names(run), join_text(run.warnings, " | "), join_text(run.notes, " | ")});
    return cells;
  }

  std::uint64_t repetition(const RunRecord& run) const { return run.seed - plan_.first_seed(run.point); }

  nlohmann::ordered_json to_json(const RunRecord& run) const {
    using Json = nlohmann::ordered_json;
    Json parameters = Json::object(), metrics = Json::object();
    for (const Point::Parameter& parameter : plan_.points[run.point].parameters)
      parameters[parameter.path] = shown_value(parameter.value);
    for (const Metric& metric : run.metrics) metrics[metric.name] = {{"value", metric.value}, {"unit", metric.unit}};
    const Provenance& from = plan_.provenance;
    Json row{{"sweep", plan_.sweep},
             {"point", run.point},
             {"parameters", std::move(parameters)},
             {"repetition", repetition(run)},
             {"seed", run.seed},
             {"status", run.status},
             {"reason", run.reason},
             {"verdict", run.verdict},
             {"fingerprint", run.fingerprint},
             {"decisions_fingerprint", run.decisions_fingerprint},
             {"metrics", std::move(metrics)},
             {"key", run.key},
             {"provenance",
              {{"version", from.version},
               {"program", from.program},
               {"scenario", scenario_of(run)},
               {"content", from.content}}}};
    row["failed_checks"] = checks_json(run.failed_checks);
    row["warnings"] = run.warnings;
    row["notes"] = run.notes;
    if (!run.advisories.empty()) row["advisories"] = parse_json<Json>(run.advisories);
    if (!run.missed_expectations.empty()) row["missed_expectations"] = expectations_json(run.missed_expectations);
    if (options_.times) row["wall_time_s"] = run.wall_time_s, row["host"] = run.host;
    return row;
  }

 private:
  std::string scenario_of(const RunRecord& run) const { return plan_.scenario_of(plan_.points[run.point]); }

  const Store& store_;
  const ExportOptions& options_;
  const SweepPlan& plan_;
};

void append(std::vector<std::string>& cells, std::vector<std::string> more) {
  cells.insert(cells.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
}

std::size_t export_long(const Exporter& exporter, Output& out) {
  std::vector<std::string> head = exporter.head();
  append(head, {"metric", "value", "unit"});
  append(head, exporter.tail_head());
  out.write(csv_line(head));
  std::size_t rows = 0;
  exporter.each_run([&](const RunRecord& run) {
    const auto row = [&](std::vector<std::string> metric) {
      std::vector<std::string> cells = exporter.cells(run);
      append(cells, std::move(metric));
      append(cells, exporter.tail(run));
      out.write(csv_line(cells));
      rows++;
    };
    if (run.metrics.empty()) row({"", "", ""});  // a run without results is a row too
    for (const Metric& metric : run.metrics) row({metric.name, number_text(metric.value), metric.unit});
  });
  return rows;
}

std::size_t export_wide(const Exporter& exporter, Output& out) {
  std::map<std::string, std::string, MetricNameOrder> units;
  exporter.each_run([&](const RunRecord& run) {
    for (const Metric& metric : run.metrics) units.emplace(metric.name, metric.unit);
  });
  std::vector<std::string> head = exporter.head();
  for (const auto& [name, unit] : units) head.push_back(fmt::format("{} [{}]", name, unit));
  append(head, exporter.tail_head());
  out.write(csv_line(head));
  std::size_t rows = 0;
  exporter.each_run([&](const RunRecord& run) {
    std::map<std::string, std::string> values;
    for (const Metric& metric : run.metrics) values[metric.name] = number_text(metric.value);
    std::vector<std::string> cells = exporter.cells(run);
    for (const auto& [name, unit] : units) cells.push_back(values[name]);
    append(cells, exporter.tail(run));
    out.write(csv_line(cells));
    rows++;
  });
  return rows;
}

}  // namespace

std::size_t export_csv(const Store& store, const SweepPlan& plan, const ExportOptions& options, Output& out) {
  const Exporter exporter(store, plan, options);
  return options.wide ? export_wide(exporter, out) : export_long(exporter, out);
}

std::size_t export_summary(const Store& store, const SweepPlan& plan, const Where& where, bool csv, Output& out) {
  const nlohmann::ordered_json rows = SweepSummary(store, plan, where).estimates_json(true);
  bool has_head = false;
  for (const nlohmann::ordered_json& row : rows) {
    std::vector<std::string> head, cells;
    for (const auto& [key, value] : row.items()) {
      if (value.is_object()) {
        append(head, plan.paths);
        for (const std::string& path : plan.paths) cells.push_back(shown_value(value.value(path, "")));
        continue;
      }
      head.push_back(key);
      cells.push_back(value.is_number() ? number_text(value.get<double>())
                      : value.is_null() ? ""
                                        : value.get<std::string>());
    }
    if (csv && !std::exchange(has_head, true)) out.write(csv_line(head));
    out.write(csv ? csv_line(cells) : json_line(row) + "\n");
  }
  return rows.size();
}

std::size_t export_json_lines(const Store& store, const SweepPlan& plan, const ExportOptions& options, Output& out) {
  const Exporter exporter(store, plan, options);
  std::size_t rows = 0;
  exporter.each_run([&](const RunRecord& run) {
    out.write(json_line(exporter.to_json(run)) + "\n");
    rows++;
  });
  return rows;
}

}  // namespace conclave

// The data of a sweep's report: its points, and the result and the metrics of each run (web/src/sweep.js).

#include <fmt/format.h>

#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "core/json.hpp"
#include "report/columns.hpp"
#include "report/report_page.hpp"
#include "sweep/store.hpp"

namespace conclave {

using Json = nlohmann::ordered_json;

namespace {

/// The runs of a sweep as columns. A metric that a run lacks is NaN.
class SweepTable {
 public:
  void add(const RunRecord& run) {
    points_.push_back(static_cast<std::int64_t>(run.point));
    seeds_ += fmt::format("{} ", run.seed);
    results_.push_back(number_of(result_of(run)));
    failures_ += !run.ok() || run.verdict != "pass";
    for (const Metric& metric : run.metrics) {
      const auto [found, added] = columns_.try_emplace({metric.name, metric.unit}, metrics_.size());
      if (added) metrics_.emplace_back();
      std::vector<double>& column = metrics_[found->second];
      column.resize(points_.size() - 1, std::numeric_limits<double>::quiet_NaN());
      column.push_back(metric.value);
    }
  }

  /// `60 runs at 12 points: 20 failed.`
  std::string summary(std::size_t points) const {
    const auto counted = [](std::size_t count, std::string_view noun) {
      return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
    };
    const std::string start = fmt::format("{} at {}", counted(points_.size(), "run"), counted(points, "point"));
    if (points_.empty()) return start + ".";
    return fmt::format("{}: {}.", start, failures_ == 0 ? "all passed" : fmt::format("{} failed", failures_));
  }

  std::string pack(Json about) {
    Columns packed;
    packed.add("point", points_);
    packed.add_text("seeds", seeds_);
    packed.add("result", results_);
    Json metrics = Json::array();
    for (const auto& [metric, at] : columns_) {
      metrics_[at].resize(points_.size(), std::numeric_limits<double>::quiet_NaN());
      packed.add(fmt::format("metric {}", metrics.size()), metrics_[at]);
      metrics.push_back({{"name", metric.first}, {"unit", metric.second}});
    }
    about["metrics"] = std::move(metrics);
    about["results"] = std::move(distinct_results_);
    return packed.pack(std::move(about));
  }

 private:
  static Json result_of(const RunRecord& run) {
    Json checks = Json::array();
    for (const FailedCheck& check : run.failed_checks) checks.push_back(Json::array({check.name, check.detail}));
    return {{"status", run.status},
            {"reason", run.reason},
            {"verdict", run.verdict},
            {"failed_checks", std::move(checks)},
            {"warnings", run.warnings}};
  }

  /// Most runs end alike, so each distinct result is stored once.
  std::int64_t number_of(Json result) {
    const auto [found, added] = result_numbers_.try_emplace(json_line(result), distinct_results_.size());
    if (added) distinct_results_.push_back(std::move(result));
    return static_cast<std::int64_t>(found->second);
  }

  std::vector<std::int64_t> points_, results_;
  std::string seeds_;  ///< as text, because a number in JavaScript has only 53 bits
  std::size_t failures_ = 0;
  std::map<std::string, std::size_t> result_numbers_;
  Json distinct_results_ = Json::array();
  std::map<std::pair<std::string, std::string>, std::size_t> columns_;  ///< by name and unit
  std::vector<std::vector<double>> metrics_;
};

Json points_json(const SweepPlan& plan) {
  Json points = Json::array();
  for (const Point& point : plan.points) {
    Json values = Json::array();
    for (const std::string& path : plan.paths) {
      const std::string* value = point.find(path);
      values.push_back(value ? Json(*value) : Json());
    }
    points.push_back({{"values", std::move(values)}, {"command", reproduce_command(plan, point)}});
  }
  return points;
}

}  // namespace

ReportPage report_of_sweep(const std::filesystem::path& database) {
  const Store store(database, Store::Access::read);
  const SweepPlan plan = store.plan();
  SweepTable table;
  store.each_run([&](RunRecord&& run) {
    if (plan.includes(run)) table.add(run);
  });
  const std::string sentence = table.summary(plan.points.size());
  Json about{{"of", "sweep"}, {"title", plan.title}, {"sentence", sentence}, {"paths", plan.paths}};
  about["points"] = points_json(plan);
  about["scenario"] = plan.provenance.scenario;
  return {plan.title, sentence, table.pack(std::move(about))};
}

}  // namespace conclave

// What the report of a sweep shows: its points, its runs and their metrics as columns.

#include <fmt/format.h>

#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "process/shell_word.hpp"
#include "report/columns.hpp"
#include "report/report_page.hpp"
#include "sweep/store.hpp"

namespace conclave {

using Json = nlohmann::ordered_json;

namespace {

/// The runs of a sweep, a column for each metric; what a run does not have is no number.
class SweepTable {
 public:
  void add(const RunRecord& run) {
    points_.push_back(static_cast<std::int64_t>(run.point));
    seeds_.push_back(static_cast<std::int64_t>(run.seed));
    ends_.push_back(number_of(end_of(run)));
    for (const Metric& metric : run.metrics) {
      const auto [found, added] = columns_.try_emplace({metric.name, metric.unit}, metrics_.size());
      if (added) metrics_.emplace_back();
      std::vector<double>& column = metrics_[found->second];
      column.resize(points_.size() - 1, std::numeric_limits<double>::quiet_NaN());
      column.push_back(metric.value);
    }
  }

  std::size_t runs() const { return points_.size(); }
  std::size_t failures() const {
    std::size_t failures = 0;
    for (const std::int64_t end : ends_) failures += ends_listed_[static_cast<std::size_t>(end)] != "pass";
    return failures;
  }

  std::string pack(Json about) {
    Columns packed;
    packed.add("point", points_);
    packed.add("seed", seeds_);
    packed.add("end", ends_);
    Json metrics = Json::array();
    for (const auto& [metric, at] : columns_) {
      metrics_[at].resize(points_.size(), std::numeric_limits<double>::quiet_NaN());
      packed.add(fmt::format("metric {}", metrics.size()), metrics_[at]);
      metrics.push_back({{"name", metric.first}, {"unit", metric.second}});
    }
    about["metrics"] = std::move(metrics);
    about["ends"] = ends_listed_;
    return packed.pack(std::move(about));
  }

 private:
  /// How a run ended, as failures are counted.
  static std::string end_of(const RunRecord& run) {
    if (!run.ok()) return run.reason.empty() ? run.status : fmt::format("{}: {}", run.status, run.reason);
    return run.verdict == "pass" ? run.verdict : "a check failed";
  }

  std::int64_t number_of(const std::string& end) {
    const auto [found, added] = ends_seen_.try_emplace(end, ends_listed_.size());
    if (added) ends_listed_.push_back(end);
    return static_cast<std::int64_t>(found->second);
  }

  std::vector<std::int64_t> points_, seeds_, ends_;
  std::map<std::string, std::size_t> ends_seen_;
  std::vector<std::string> ends_listed_;
  std::map<std::pair<std::string, std::string>, std::size_t> columns_;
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
    std::string command = program_name() + " run " + shell_word(plan.provenance.scenario);
    for (const std::string& setting : plan.fixed) command += " --set " + shell_word(setting);
    for (const std::string& setting : point.settings()) command += " --set " + shell_word(setting);
    points.push_back({{"values", std::move(values)}, {"command", std::move(command)}});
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
  const std::string sentence =
      fmt::format("{} runs at {} points: {}.", table.runs(), plan.points.size(),
                  table.failures() == 0 ? "all checks hold" : fmt::format("{} failed", table.failures()));
  Json about{{"of", "sweep"}, {"title", plan.title}, {"sentence", sentence}, {"paths", plan.paths}};
  about["points"] = points_json(plan);
  about["scenario"] = plan.provenance.scenario;
  return {plan.title, sentence, table.pack(std::move(about))};
}

}  // namespace conclave

// The data of a sweep's report: its points, and the result and the metrics of each run (web/src/sweep.js).

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "core/join_text.hpp"
#include "core/json.hpp"
#include "report/columns.hpp"
#include "report/report_page.hpp"
#include "run/shown_verdict.hpp"
#include "sweep/axis.hpp"
#include "sweep/equal_points.hpp"
#include "sweep/precision_tally.hpp"
#include "sweep/progress_tally.hpp"
#include "sweep/store.hpp"
#include "sweep/tally.hpp"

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

  /// `60 runs at 12 points: 20 failed.`, or `8 of 60 runs are done, at 12 points: all passed so far.`
  std::string summary(std::size_t points, const RunProgress& progress) const {
    const auto counted = [](std::size_t count, std::string_view noun) {
      return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
    };
    const bool partial = !progress.complete() && !progress.unknown;
    const std::string start = fmt::format("{} at {}", partial ? progress.text() + "," : counted(points_.size(), "run"),
                                          counted(points, "point"));
    if (points_.empty()) return start + ".";
    return fmt::format("{}: {}{}.", start, failures_ == 0 ? "all passed" : fmt::format("{} failed", failures_),
                       partial ? " so far" : "");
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
    for (const bool untested : {false, true})
      for (const FailedCheck& check : run.failed_checks)
        if (const ShownFailure shown = shown_stored_failure(check.name, check.message()); shown.untested == untested)
          checks.push_back(Json::array({check.name + (untested ? " was not tested" : ""), shown.text}));
    const RunTopics topics(run);
    const auto listed = [](const std::vector<AdvisoryTopic>& all) {
      Json list = Json::array();
      for (const AdvisoryTopic& topic : all) list.push_back(Json::array({topic.key, topic.text, topic.kind}));
      return list;
    };
    return {{"status", run.status},
            {"reason", run.reason},
            {"verdict", run.verdict},
            {"failed_checks", std::move(checks)},
            {"warnings", run.warnings},
            {"notes", run.notes},
            {"warning_topics", listed(topics.warnings)},
            {"note_topics", listed(topics.notes)}};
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

/// The sweeps of one report, with the union of their parameters.
class SweepPages {
 public:
  explicit SweepPages(const std::vector<std::filesystem::path>& databases) {
    for (const std::filesystem::path& database : databases) read(database);
    if (sweeps_.size() > 1) paths_.emplace_back("sweep");
    for (const Part& sweep : sweeps_)
      for (const std::string& path : sweep.plan.paths) add_once(paths_, path);
  }

  ReportPage page() {
    std::vector<std::string> titles, scenarios, notes;
    Json points = Json::array();
    RunProgress progress;
    for (const Part& sweep : sweeps_) {
      add_once(titles, sweep.plan.title);
      for (const Point& point : sweep.plan.points) {
        add_once(scenarios, sweep.plan.scenario_of(point));
        const RunProgress own = sweep.progress.of_point(sweep.plan, points.size() - sweep.first_point);
        progress += own;
        points.push_back({{"values", values_of(sweep, point)}, {"command", reproduce_command(sweep.plan, point)}});
        if (!own.complete() && !own.unknown)
          points.back()["planned"] = fmt::format("{}{}", own.at_most ? "at most " : "", own.planned);
      }
      for (const PointPrecision& each : sweep.precision)
        points[sweep.first_point + each.point]["precision"] =
            fmt::format("{}: {}", each.precision.reached ? "reached" : "not reached", each.text());
      const std::string prefix = sweeps_.size() > 1 ? label_of(sweep) + ": " : "";
      if (!sweep.precision.empty()) notes.push_back(prefix + precision_summary(sweep.plan, sweep.precision));
      for (const std::string& note : sweep.plan.notes) notes.push_back(prefix + note);
    }
    const std::string title = join_text(titles, ", "), sentence = table_.summary(points_, progress);
    Json about{{"of", "sweep"}, {"title", title}, {"sentence", sentence}, {"paths", paths_}, {"notes", notes}};
    about["runs_done"] = progress.text();
    about["points"] = std::move(points);
    about["scenario"] = join_text(scenarios, ", ");
    return {title, sentence, table_.pack(std::move(about))};
  }

 private:
  struct Part {
    std::filesystem::path database;
    SweepPlan plan;
    std::size_t first_point = 0;  ///< among the points of all sweeps
    std::vector<PointPrecision> precision{};
    ProgressTally progress{};
  };

  static void add_once(std::vector<std::string>& texts, const std::string& text) {
    if (std::find(texts.begin(), texts.end(), text) == texts.end()) texts.push_back(text);
  }

  void read(const std::filesystem::path& database) {
    const Store store(database, Store::Access::read);
    Part sweep{database, store.plan(), points_};
    PrecisionTally precision;
    store.each_run([&](RunRecord&& run) {
      if (!sweep.plan.includes(run)) return;
      precision.add(sweep.plan, run);
      sweep.progress.add(sweep.plan, run);
      run.point += sweep.first_point;
      table_.add(run);
    });
    sweep.precision = precision.points(sweep.plan);
    points_ += sweep.plan.points.size();
    sweeps_.push_back(std::move(sweep));
  }

  /// The sweep's name, or its database if another sweep has the same name.
  std::string label_of(const Part& sweep) const {
    const auto same_name = [&](const Part& other) { return other.plan.sweep == sweep.plan.sweep; };
    return std::count_if(sweeps_.begin(), sweeps_.end(), same_name) == 1 ? sweep.plan.sweep : sweep.database.string();
  }

  /// Equal values of a parameter all get the spelling of the first, so that the page groups them.
  const std::string& spelling_of(const std::string& path, const std::string& stored) {
    const std::string value = unquoted_parameter(stored);
    return spellings_.try_emplace({path, value_keys_.of(value)}, value).first->second;
  }

  Json values_of(const Part& sweep, const Point& point) {
    Json values = Json::array();
    for (const std::string& path : paths_) {
      const std::string* value = point.find(path);
      values.push_back(value ? Json(spelling_of(path, *value)) : Json());
    }
    if (sweeps_.size() > 1) values[0] = label_of(sweep);
    return values;
  }

  std::vector<Part> sweeps_;
  std::vector<std::string> paths_;
  std::size_t points_ = 0;
  SweepTable table_;
  ValueKeys value_keys_;
  std::map<std::pair<std::string, std::string>, std::string> spellings_;  ///< by path and key
};

}  // namespace

ReportPage report_of_sweeps(const std::vector<std::filesystem::path>& databases) {
  return SweepPages(databases).page();
}

}  // namespace conclave

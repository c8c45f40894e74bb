// The data of a sweep's report: its points, their means, and the result of each run (web/src/sweep.js).

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <vector>

#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "tools/report/page/columns.hpp"
#include "tools/report/page/report_page.hpp"
#include "tools/report/sweeps/finished_steps.hpp"
#include "tools/report/sweeps/sweep_report.hpp"
#include "tools/sweep/design/axis.hpp"
#include "tools/sweep/design/equal_points.hpp"
#include "tools/sweep/design/paths.hpp"
#include "tools/sweep/references/formula.hpp"
#include "tools/sweep/running/precision_tally.hpp"
#include "tools/sweep/running/progress_tally.hpp"
#include "tools/sweep/sensitivity/ranking.hpp"
#include "tools/sweep/settings/setting_differences.hpp"
#include "tools/sweep/statistics/comparison.hpp"
#include "tools/sweep/statistics/estimate_marks.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"
#include "tools/sweep/statistics/summary.hpp"
#include "tools/sweep/statistics/tally.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

using Json = nlohmann::ordered_json;

namespace {

/// The runs of a sweep as columns.
class SweepTable {
 public:
  /// `lacking` are the named metrics for which the run has no value.
  void add(const RunRecord& run, const std::vector<std::string>& lacking) {
    points_.push_back(static_cast<std::int64_t>(run.point));
    seeds_ += fmt::format("{} ", run.seed);
    const RunVerdict verdict = stored_verdict(run);
    Json result = result_of(run, verdict);
    result["lacks"] = lacking;
    results_.push_back(number_of(std::move(result)));
    tally_.add(verdict, {run.point, run.seed});
  }

  /// Returns `60 runs at 12 points: 20 failed.`, or `8 of 60 runs are done, at 12 points: all passed so far.`
  std::string summary(std::size_t points, const RunProgress& progress) const {
    const auto counted = [](std::size_t count, std::string_view noun) {
      return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
    };
    const bool partial = !progress.complete() && !progress.unknown;
    const std::string start = fmt::format("{} at {}", partial ? progress.text() + "," : counted(points_.size(), "run"),
                                          counted(points, "point"));
    if (points_.empty()) return start + ".";

    const std::uint64_t failed = tally_.statuses.of(RunStatus::failed);
    std::vector<std::string> parts;
    if (failed > 0) parts.push_back(fmt::format("{} failed", failed));
    if (tally_.statuses.without_result() > 0) parts.push_back(tally_.statuses.without_result_text());
    const bool passed = parts.empty();
    if (passed) parts.emplace_back("all passed");
    if (partial) parts.back() += " so far";
    if (tally_.with_missed_expectations > 0)
      parts.push_back(fmt::format("{} missed an expectation", tally_.with_missed_expectations));
    if (passed && tally_.with_warnings > 0) parts.push_back(fmt::format("{} with warnings", tally_.with_warnings));
    return fmt::format("{}: {}.", start, join_text(parts, ", "));
  }

  /// A sentence for each expectation that some run has missed.
  std::vector<std::string> missed_expectations() const {
    std::vector<std::string> sentences;
    for (const auto& [name, count] : tally_.missed_expectations)
      sentences.push_back(
          fmt::format("{} of {} runs missed an expectation, for example {}.", count.runs, tally_.runs, count.text));
    return sentences;
  }

  std::string pack(Json about) {
    Columns packed;
    packed.add("point", points_);
    packed.add_text("seeds", seeds_);
    packed.add("result", results_);
    about["results"] = std::move(distinct_results_);
    return packed.pack(std::move(about));
  }

 private:
  static Json result_of(const RunRecord& run, const RunVerdict& verdict) {
    Json checks = Json::array();
    for (const CheckVerdict& check : verdict.failures())
      checks.push_back(
          Json::array({check.name + (check.state == CheckState::vacuous ? " was untested" : ""), check.text()}));
    const auto listed = [&verdict](AdvisoryLevel level) {
      Json list = Json::array();
      for (const RunAdvisory& each : verdict.advisories)
        if (each.level == level) list.push_back(Json::array({each.topic, each.text, each.kind}));
      return list;
    };
    return {{"status", run.status},
            {"reason", run.reason},
            {"verdict", run.verdict},
            {"failed_checks", std::move(checks)},
            {"warnings", run.warnings},
            {"notes", run.notes},
            {"warning_topics", listed(AdvisoryLevel::warning)},
            {"note_topics", listed(AdvisoryLevel::note)}};
  }

  /// Most runs end alike, so each distinct result is stored once.
  std::int64_t number_of(Json result) {
    const auto [found, added] = result_numbers_.try_emplace(json_line(result), distinct_results_.size());
    if (added) distinct_results_.push_back(std::move(result));
    return static_cast<std::int64_t>(found->second);
  }

  std::vector<std::int64_t> points_, results_;
  std::string seeds_;  ///< as text, because a number in JavaScript has only 53 bits
  VerdictTally tally_;
  std::map<std::string, std::size_t> result_numbers_;
  Json distinct_results_ = Json::array();
};

Json declared_metrics(const SweepPlan& plan) {
  return plan.presentation.empty() ? Json::array() : parse_json<Json>(plan.presentation).at("metrics");
}

Json declared_figures(const SweepPlan& plan) {
  return plan.presentation.empty() ? Json::array() : parse_json<Json>(plan.presentation).at("figures");
}

/// An estimate is [runs, mean, half-width, marks] in the stored unit, and then the ends of an interval that is not
/// symmetric.
Json estimate_json(std::size_t runs, const PointEstimate& estimate, const std::string& marks) {
  const auto& [values, mean, half, interval, units, absence] = estimate;
  Json out = Json::array({runs, values > 0 ? Json(mean) : Json(), half ? Json(*half) : Json(), marks});
  if (interval && !half) out.insert(out.end(), {Json(interval->low), Json(interval->high)});
  return out;
}

/// The names of the `declared` metrics for which a run with results has no value.
std::vector<std::string> lacking_metrics(const RunRecord& run, const Json& declared) {
  std::vector<std::string> lacking;
  if (!run.ok()) return lacking;
  std::set<std::string_view> present;
  for (const Metric& metric : run.metrics) present.insert(metric.name);
  for (const Json& metric : declared)
    if (const auto& name = metric.at("name").get_ref<const std::string&>(); !present.contains(name))
      lacking.push_back(name);
  return lacking;
}

/// Names the first few of some metrics.
std::string metric_labels_text(std::vector<std::string> labels) {
  constexpr std::size_t kNamedMax = 4;
  if (labels.size() > kNamedMax) {
    labels[kNamedMax - 1] = fmt::format("{} others", labels.size() - kNamedMax + 1);
    labels.resize(kNamedMax);
  }
  return join_text(labels, ", ");
}

/// A sentence for each metric whose name has another path in a later sweep.
std::vector<std::string> differing_metrics(const std::vector<StoredSweep>& sweeps) {
  std::map<std::string, std::string> paths;
  std::vector<std::string> sentences;
  for (const StoredSweep& sweep : sweeps) {
    if (sweep.plan.presentation.empty()) continue;
    const Json presentation = parse_json<Json>(sweep.plan.presentation);
    for (const Json& metric : presentation.at("metrics")) {
      const std::string name = metric.at("name"), path = metric.value("path", "");
      if (const std::string& first = paths.try_emplace(name, path).first->second; first != path)
        sentences.push_back(
            fmt::format("The metric `{}` mixes `{}` with `{}` of {}.", name, first, path, sweep.plan.sweep));
    }
  }
  return sentences;
}

/// The sweeps of one report, with the union of their parameters.
class SweepPages {
 public:
  explicit SweepPages(const std::vector<StoredSweep>& sweeps) : notes_(differing_metrics(sweeps)) {
    for (const StoredSweep& sweep : sweeps) read(sweep);
    if (sweeps_.size() > 1) paths_.emplace_back("sweep");
    for (const Part& sweep : sweeps_)
      for (const std::string& path : sweep.plan.paths) add_once(paths_, path);
  }

  ReportPage page() {
    Json about = data();
    about["differences"] = differences();
    about["unmeasured"] = unmeasured_metrics();
    add_note_on_percentiles(about["notes"]);
    for (const std::string& note : notes_on_settings("")) about["notes"].push_back(note);
    return {about.at("title"), about.at("sentence"), table_.pack(about)};
  }

  /// The setting_notes() about the points that a figure's `where` selects, or about all points if that is empty.
  std::vector<std::string> notes_on_settings(const std::string& condition) const {
    std::vector<std::string> notes;
    for (const Part& sweep : sweeps_) {
      std::string unconditional;
      const Where where = Where::parse(condition, sweep.plan.paths, unconditional).value_or(Where());
      for (const std::string& note : setting_notes(Store(sweep.database, Store::Access::read), sweep.plan, where))
        notes.push_back(sweeps_.size() > 1 ? label_of(sweep) + ": " + note : note);
    }
    return notes;
  }

  /// All data of the page except the single runs.
  Json data() {
    std::vector<std::string> titles, scenarios, notes = notes_;
    Json points = Json::array();
    RunProgress progress;
    std::size_t tried = 0;
    for (const Part& sweep : sweeps_) {
      add_once(titles, sweep.plan.title);
      progress += sweep.progress.total(sweep.plan);
      const Json faults = sweep.plan.presentation.empty()
                              ? Json::object()
                              : parse_json<Json>(sweep.plan.presentation).value("faults", Json::object());

      for (const Point& point : sweep.plan.points) {
        add_once(scenarios, sweep.plan.scenario_of(point));
        const RunProgress own = sweep.progress.of_point(sweep.plan, points.size() - sweep.first_point);
        points.push_back({{"values", values_of(sweep, point)}, {"command", reproduce_command(sweep.plan, point)}});
        const PointCaveats caveats = statistics_.caveats(points.size() - 1);
        points.back().update({{"saturated_runs", caveats.saturated}, {"failed", caveats.failed}});
        if (sweep.plan.provenance.version != CONCLAVE_VERSION) points.back()["release"] = sweep.plan.provenance.version;
        if (own.planned == 0) points.back()["skipped"] = true;  // by the search for a limit
        tried += own.planned > 0;
        if (!faults.empty() && faults.contains(point.key())) points.back()["faults"] = faults.at(point.key());
        if (!own.complete() && !own.unknown)
          points.back()["planned"] = fmt::format("{}{}", own.at_most ? "at most " : "", own.planned);
      }

      for (const PointPrecision& each : sweep.precision)
        points[sweep.first_point + each.point]["precision"] =
            fmt::format("{}: {}", each.precision.reached ? "reached" : "not reached", each.text());
      const std::string prefix = sweeps_.size() > 1 ? label_of(sweep) + ": " : "";
      if (!sweep.precision.empty()) notes.push_back(prefix + precision_summary(sweep.plan, sweep.precision));
      for (const std::string& warning : sweep.plan.warnings)
        notes.push_back(fmt::format("Warning: {}{}", prefix, warning));
      for (const std::string& note : sweep.plan.notes) notes.push_back(prefix + note);
    }

    for (std::string& missed : table_.missed_expectations()) notes.push_back(std::move(missed));
    const std::string title = join_text(titles, ", "), sentence = table_.summary(tried, progress);
    Json about{{"of", "sweep"}, {"title", title}, {"sentence", sentence}, {"notes", notes}};
    about["runs_done"] = progress.text();
    about["points"] = std::move(points);
    about["scenario"] = join_text(scenarios, ", ");
    about["parameters"] = parameters();
    about["metrics"] = metrics(statistics_.metrics(true));
    about["totals"] = metrics(totals());
    for (const auto& [mark, meaning] : mark_meanings()) about["meanings"][std::string(1, mark)] = meaning;
    about["has_named_metrics"] = statistics_.has_named_metrics();
    about["has_default_metrics"] = has_default_metrics_;
    about["figures"] = figures();
    about["limits"] = limits();
    about["correlations"] = correlations();
    if (sweeps_.size() == 1)
      about["sensitivity"] = ranking_json(Store(sweeps_[0].database, Store::Access::read), sweeps_[0].plan);
    return about;
  }

 private:
  struct Part {
    std::filesystem::path database;
    SweepPlan plan;
    std::size_t first_point = 0;  ///< the position of its first point among those of all sweeps
    std::vector<PointPrecision> precision{};
    ProgressTally progress{};
  };

  static void add_once(std::vector<std::string>& texts, const std::string& text) {
    if (std::find(texts.begin(), texts.end(), text) == texts.end()) texts.push_back(text);
  }

  void add_note_on_percentiles(Json& notes) const {
    std::vector<std::string> not_pooled;
    for (const MetricSamples* metric : statistics_.metrics(true))
      if (metric->summary() == SeedSummary::mean_of_percentiles) not_pooled.push_back(metric->label);
    if (not_pooled.empty()) return;
    notes.push_back(
        fmt::format("The values of {} are means of each run's percentile, which are biased if the runs are short.",
                    metric_labels_text(not_pooled)));
  }

  /// The metrics that a sweep file names, and that no run has. The parts of a latency count as one.
  Json unmeasured_metrics() const {
    std::set<std::string> known;
    for (const MetricSamples* metric : statistics_.metrics(true)) known.insert({metric->name, metric->entry_of});
    for (const MetricSamples* total : totals()) known.insert(total->name);

    Json list = Json::array();
    for (const Part& sweep : sweeps_)
      for (const Json& declared : declared_metrics(sweep.plan)) {
        MetricSamples metric;
        metric.name = declared.value("part_of", declared.value("name", ""));
        metric.label = declared.value("whole_label", declared.value("label", ""));
        if (!declared.value("optional", false) && known.insert(metric.name).second)
          list.push_back(metrics({&metric}).front());
      }
    return list;
  }

  Json parameters() const {
    Json list = Json::array();
    for (const std::string& path : paths_) {
      std::vector<std::string> names;
      for (const Part& sweep : sweeps_)
        for (const Variant& variant : sweep.plan.variants)
          if (variant.parameter == path) add_once(names, variant.value);
      list.push_back({{"path", path},
                      {"name", short_parameter_name(path, paths_)},
                      {"label", statistics_.label(path, paths_)},
                      {"names", names},
                      {"sampled", std::ranges::any_of(sweeps_, [&](const Part& sweep) {
                         return std::ranges::count(sweep.plan.sampled, path) > 0;
                       })}});
    }
    return list;
  }

  Json limits() const {
    Json list = Json::array();
    for (const Part& sweep : sweeps_) {
      if (!sweep.plan.limit) continue;
      const std::vector<Limit> found = sweep.progress.limits(sweep.plan);
      Json rows = Json::array();
      for (const Limit& limit : found)
        rows.push_back({{"name", limit.group.name},
                        {"limit", limit_text(sweep.plan, limit)},
                        {"interval", limit_interval_text(sweep.plan, limit)}});
      list.push_back({{"heading", limit_heading(sweep.plan, statistics_.label(sweep.plan.limit->parameter, paths_))},
                      {"rows", std::move(rows)},
                      {"remarks", limit_remarks(sweep.plan, found)}});
    }
    return list;
  }

  Json correlations() const {
    Json list = Json::array();
    for (const Part& sweep : sweeps_)
      for (const MetricSamples* metric : statistics_.metrics(!statistics_.has_named_metrics()))
        for (const SampledEffect& effect :
             sampled_effects(sweep.plan, all_points(sweep.plan.points.size()), *metric, sweep.first_point))
          list.push_back({{"metric", metric->name},
                          {"parameter", effect.parameter},
                          {"group", sweeps_.size() > 1 ? label_of(sweep) + " " + effect.group.name : effect.group.name},
                          {"value", effect.correlation.values > 0 ? Json(effect.correlation.mean) : Json()},
                          {"low", effect.correlation.interval ? Json(effect.correlation.interval->low) : Json()},
                          {"high", effect.correlation.interval ? Json(effect.correlation.interval->high) : Json()},
                          {"text", estimate_text(effect.correlation, 1, true)}});
    return list;
  }

  /// Lists each point of a later design with its `baseline` point, and by metric the estimates of the difference to it
  /// and of the change, as on the console.
  Json differences() const {
    Json list = Json::array();
    std::vector<const MetricSamples*> named = statistics_.metrics(false);
    for (const MetricSamples* total : totals()) named.push_back(total);
    for (const Part& sweep : sweeps_)
      for (const auto& [own, first] : baseline_points(sweep.plan, all_points(sweep.plan.points.size()))) {
        const std::size_t point = sweep.first_point + own, baseline = sweep.first_point + first;
        Json metrics = Json::object();
        for (const MetricSamples* metric : named) {
          const PointEstimate paired = metric->difference(point, baseline), change = metric->change(point, baseline);
          const std::string mark = difference_mark(paired, metric->at(point), metric->at(baseline));
          metrics[metric->name] = Json::array(
              {estimate_json(paired.values, paired, mark), estimate_json(change.values, change, absence_mark(change))});
        }
        list.push_back({{"point", point}, {"baseline", baseline}, {"metrics", std::move(metrics)}});
      }
    return list;
  }

  /// Each reference has a value in the stored unit and a deviation, or null, for each point. References of one name in
  /// several sweeps are joined.
  Json references_of(const MetricSamples& metric) const {
    Json list = Json::array();
    std::map<std::string, std::size_t> positions;
    for (const Part& sweep : sweeps_)
      for (const MetricReference& reference : sweep.plan.references) {
        if (reference.metric != metric.name) continue;
        const auto [position, is_new] = positions.try_emplace(reference.name, list.size());
        if (is_new)
          list.push_back({{"name", reference.name},
                          {"is_formula", reference.is_formula},
                          {"values", Json::array_t(points_)},
                          {"deviations", Json::array_t(points_)},
                          {"curves", Json::array()}});

        Json& joined = list[position->second];
        for (std::size_t i = 0; i < sweep.plan.points.size(); i++) {
          const std::optional<double> value = reference.at(sweep.plan.points[i]);
          if (!value) continue;
          const std::size_t point = sweep.first_point + i;
          joined["values"][point] = *value;

          const PointEstimate estimate = metric.at(point);
          const std::optional<double> deviation = relative_deviation(estimate.mean, *value);
          if (estimate.values > 0 && deviation) joined["deviations"][point] = *deviation;
        }
        for (FormulaCurve& curve : formula_curves(sweep.plan, reference))
          joined["curves"].push_back(curve_json(std::move(curve), sweep.first_point));
      }
    return list;
  }

  static Json curve_json(FormulaCurve curve, std::size_t first_point) {
    for (std::size_t& point : curve.points) point += first_point;
    Json samples = Json::array();
    for (const auto& [place, value] : curve.samples)
      samples.push_back(Json::array({place, std::isfinite(value) ? Json(value) : Json()}));
    return {{"parameter", curve.parameter},
            {"points", curve.points},
            {"places", curve.places},
            {"samples", std::move(samples)},
            {"is_approximate", curve.is_approximate}};
  }

  /// The entries of a curve have the marks of the whole curve, because a run need not have each step or bucket.
  Json estimates_of(const MetricSamples& metric) const {
    const bool is_histogram = metric.shape == MetricShape::histogram;
    const bool is_curve = is_histogram || metric.shape == MetricShape::steps;
    const bool is_duration = is_histogram || (metric.is_duration() && !step_times_.contains(metric.entry_of));

    Json estimates = Json::array();
    for (std::size_t point = 0; point < points_; point++) {
      const PointCaveats caveats = statistics_.caveats(point);
      const PointEstimate estimate = metric.at(point), of_all_runs{.values = caveats.with_results};
      const std::string marks =
          estimate_marks(caveats, is_curve ? of_all_runs : estimate, is_complete_[point], is_duration);
      estimates.push_back(estimate_json(metric.runs_at(point), estimate, marks));
    }
    return estimates;
  }

  Json metrics(const std::vector<const MetricSamples*>& listed) const {
    Json list = Json::array();
    for (const MetricSamples* metric : listed) {
      const auto [unit, factor] = metric->display_unit();
      list.push_back({{"name", metric->name},
                      {"label", metric->label},
                      {"stored_unit", metric->unit},
                      {"unit", unit},
                      {"factor", factor},
                      {"median", metric->median},
                      {"summary", name_of(metric->summary())},
                      {"shape", name_of(metric->shape)},
                      {"entry_of", metric->entry_of},
                      {"is_time", step_times_.contains(metric->entry_of)},
                      {"references", references_of(*metric)},
                      {"estimates", estimates_of(*metric)}});
      if (const auto part = latency_parts_.find(metric->name); part != latency_parts_.end())
        for (const char* key : {"part_of", "whole_label", "part"}) list.back()[key] = part->second.at(key);
    }
    return list;
  }

  /// Each figure gets the `points` that its `where` selects.
  Json figures() const {
    Json list = Json::array();
    for (const Part& declaring : sweeps_) {
      for (Json& figure : declared_figures(declaring.plan)) {
        std::string unconditional;
        const Where where =
            Where::parse(figure.value("where", ""), declaring.plan.paths, unconditional).value_or(Where());
        Json& points = figure["points"] = Json::array();
        for (const Part& sweep : sweeps_)
          for (std::size_t i = 0; i < sweep.plan.points.size(); i++)
            if (where.has(sweep.plan.points[i], i)) points.push_back(sweep.first_point + i);
        list.push_back(std::move(figure));
      }
    }
    return list;
  }

  void read(const StoredSweep& stored) {
    const Store store(stored.database, Store::Access::read);
    Part sweep{stored.database, stored.plan, points_};
    statistics_.present(sweep.plan);
    const Json metrics = declared_metrics(sweep.plan);
    for (const Json& metric : metrics) has_default_metrics_ = has_default_metrics_ || metric.value("optional", false);
    for (const Json& metric : metrics)
      if (metric.contains("part_of")) latency_parts_.try_emplace(metric.at("name").get<std::string>(), metric);

    FinishedSteps steps(metrics);
    for (const std::string& name : steps.times()) step_times_.insert(name);
    if (!steps.times().empty())
      store.each_run([&](RunRecord&& run) {
        if (sweep.plan.includes(run)) steps.measure(run);
      });

    PrecisionTally precision;
    store.each_run([&](RunRecord&& run) {
      if (!sweep.plan.includes(run)) return;
      precision.add(sweep.plan, run);
      sweep.progress.add(sweep.plan, run);
      steps.extend(run);
      run.point += sweep.first_point;
      table_.add(run, lacking_metrics(run, metrics));
      statistics_.add(run);
      add_totals(run);
    });

    sweep.precision = precision.points(sweep.plan);
    for (std::size_t point = 0; point < sweep.plan.points.size(); point++)
      is_complete_.push_back(sweep.progress.of_point(sweep.plan, point).complete());
    points_ += sweep.plan.points.size();
    sweeps_.push_back(std::move(sweep));
  }

  /// Sums the parts of each latency in the run, because the interval of a total does not follow from those of its
  /// parts.
  void add_totals(const RunRecord& run) {
    std::map<std::string, double> sums;
    for (const Metric& metric : run.metrics) {
      const auto part = latency_parts_.find(metric.name);
      if (part == latency_parts_.end()) continue;
      const std::string name = part->second.at("part_of");
      sums[name] += metric.value;

      MetricSamples& total = totals_[name];
      total.name = name;
      total.label = part->second.at("whole_label").get<std::string>();
      total.unit = metric.unit;
    }
    for (const auto& [name, sum] : sums) totals_.at(name).add(run.point, run.seed, sum);
  }

  std::vector<const MetricSamples*> totals() const {
    std::vector<const MetricSamples*> all;
    all.reserve(totals_.size());
    for (const auto& [name, total] : totals_) all.push_back(&total);
    return all;
  }

  /// The sweep's name, or its database if another sweep has the same name.
  std::string label_of(const Part& sweep) const {
    const auto same_name = [&](const Part& other) { return other.plan.sweep == sweep.plan.sweep; };
    return std::count_if(sweeps_.begin(), sweeps_.end(), same_name) == 1 ? sweep.plan.sweep : sweep.database.string();
  }

  /// Equal values of a parameter all get the spelling of the first, so that the page groups them.
  const std::string& spelling_of(const std::string& path, const std::string& value) {
    return spellings_.try_emplace({path, value_keys_.of(value)}, value).first->second;
  }

  Json values_of(const Part& sweep, const Point& point) {
    Json values = Json::array();
    for (const std::string& path : paths_) {
      const std::string* value = point.find(path);
      values.push_back(value ? Json(shown_value(spelling_of(path, sweep.plan.current_spelling(*value)))) : Json());
    }
    if (sweeps_.size() > 1) values[0] = label_of(sweep);
    return values;
  }

  std::vector<std::string> notes_;
  std::vector<Part> sweeps_;
  std::vector<std::string> paths_;
  std::size_t points_ = 0;
  std::vector<bool> is_complete_;  ///< For each point, whether all its runs are done.
  SweepTable table_;
  PointStatistics statistics_;
  std::set<std::string> step_times_;             ///< the metrics that are the starts of the steps of a time series
  bool has_default_metrics_ = false;             ///< the named metrics are the main figures, because a sweep lists none
  std::map<std::string, Json> latency_parts_;    ///< The declarations of the metrics that are parts of a latency.
  std::map<std::string, MetricSamples> totals_;  ///< The sum of the parts of each latency, by its name.
  ValueKeys value_keys_;
  std::map<std::pair<std::string, std::string>, std::string> spellings_;  ///< Its keys are pairs of a path and a key.
};

}  // namespace

ReportPage report_of_sweeps(const std::vector<StoredSweep>& sweeps) {
  return SweepPages(sweeps).page();
}

std::vector<std::string> figure_names(const std::vector<StoredSweep>& sweeps) {
  std::vector<std::string> names;
  for (const StoredSweep& sweep : sweeps)
    for (const Json& figure : declared_figures(sweep.plan)) names.push_back(figure.at("name"));
  return names;
}

SweepDrawing figure_of_sweeps(const std::vector<StoredSweep>& sweeps, std::size_t position) {
  SweepPages pages(sweeps);
  const Json data = pages.data();
  const Json& figures = data.at("figures");
  const Json figure = figures.empty() ? Json::object() : figures.at(position);
  SweepDrawing drawing = draw_figure(data, figure);

  for (std::string& note : pages.notes_on_settings(figure.value("where", "")))
    drawing.omissions.push_back(std::move(note));
  for (std::string& sentence : differing_metrics(sweeps)) drawing.omissions.push_back(std::move(sentence));
  for (const StoredSweep& sweep : sweeps)
    drawing.omissions.insert(drawing.omissions.end(), sweep.plan.warnings.begin(), sweep.plan.warnings.end());
  return drawing;
}

}  // namespace conclave

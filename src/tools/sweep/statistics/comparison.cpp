#include "tools/sweep/statistics/comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <span>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "simulator/run/results/figure_values.hpp"
#include "tools/sweep/design/presentation.hpp"
#include "tools/sweep/statistics/estimate_marks.hpp"
#include "tools/sweep/statistics/summary.hpp"

namespace conclave {

namespace {

constexpr std::size_t kComparedMetricsMax = 6, kComparedColumnsMax = 8, kComparedRowsMax = 16;
constexpr std::string_view kPooledCaption = "a latency percentile is that of the units of all seeds together";

/// Appends marks to the cells of tables, and explains those that it has seen.
class MarkLegend {
 public:
  std::string marked(const std::string& text, const std::string& marks) {
    seen_.insert(marks.begin(), marks.end());
    return marks.empty() ? text : fmt::format("{} {}", text, marks);
  }

  /// Returns estimate_text(), with a mark if the estimate says why it has no value.
  std::string marked_text(const PointEstimate& estimate, double factor, bool with_sign) {
    return marked(estimate_text(estimate, factor, with_sign), absence_mark(estimate));
  }

  std::vector<std::string> legend() const {
    std::vector<std::string> lines;
    for (const auto& [mark, meaning] : mark_meanings())
      if (seen_.contains(mark)) lines.push_back(fmt::format("  {}  {}", mark, meaning));
    return lines;
  }

 private:
  std::set<char> seen_;
};

std::string metric_heading(const MetricSamples& metric, const std::string& unit) {
  std::string heading = metric.label + (unit.empty() ? "" : fmt::format(" [{}]", unit));
  if (metric.median) heading += ", median over seeds";
  if (metric.summary() == SeedSummary::mean_of_percentiles) heading += ", mean of each run's percentile";
  return heading;
}

/// Returns a text such as `29 (+3.4%)`.
std::string reference_text(double expected, const PointEstimate& estimate, double factor) {
  std::string text = estimate_text({.values = 1, .mean = expected}, factor, false);
  const std::optional<double> deviation = relative_deviation(estimate.mean, expected);
  if (estimate.values == 0 || !deviation) return text;

  const double percent = std::round(1000 * *deviation) / 10;
  const int decimals = std::abs(percent) < 1000 ? 1 : 0;
  return text + (percent == 0 ? " (0.0%)" : fmt::format(" ({:+.{}f}%)", percent, decimals));
}

class SweepComparison {
 public:
  SweepComparison(const SweepSummary& summary, TableReader reader)
      : is_limited_(reader == TableReader::console),
        summary_(summary),
        plan_(summary.plan),
        statistics_(summary.statistics),
        selection_{plan_.points, plan_.paths, summary.points} {}

  ComparedPoints compare() && {
    std::vector<const MetricSamples*> metrics;
    for (const MetricSamples* metric : statistics_.metrics(false)) {
      const nlohmann::ordered_json declared = declaration_of(*metric);
      const auto is_zero = [&](std::size_t point) {
        const PointEstimate estimate = metric->at(point);
        return estimate.mean == 0 && estimate.absence.empty();
      };
      if (declared.contains("part_of") && std::ranges::all_of(summary_.points, is_zero)) continue;
      const bool optional = is_optional(*metric), of_outcome = declared.value("path", "").starts_with("outcome.");
      if (!optional || (of_outcome && metrics.size() < kComparedMetricsMax))
        metrics.push_back(metric);
      else if (!std::ranges::all_of(summary_.points, is_zero))
        further_.push_back(metric);
    }

    // Optional figures give up their own tables first, because they can still appear in the shared one.
    for (auto each = metrics.end(); each != metrics.begin() && metrics.size() > kComparedMetricsMax;) {
      --each;
      if (!is_optional(**each)) continue;
      further_.insert(further_.begin(), *each);
      each = metrics.erase(each);
    }

    const auto shown = std::span(metrics).first(std::min(metrics.size(), limited(kComparedMetricsMax)));
    if (plan_.limit) {
      add_limit_table(shown);
    } else if (!metrics.empty() && plan_.sampled.empty()) {
      add_tables(shown);
    } else if (!metrics.empty()) {
      add_correlation_tables(shown);
    }

    for (std::string& line : marks_.legend()) result_.caption.push_back(std::move(line));
    result_.omitted = omitted_text(metrics.size() - shown.size() + further_.size());
    add_advice();
    return std::move(result_);
  }

 private:
  std::size_t limited(std::size_t on_console) const { return is_limited_ ? on_console : SIZE_MAX; }

  std::string omitted_text(std::size_t metrics) const {
    std::vector<std::string> omitted;
    if (metrics > 0) omitted.push_back(counted(metrics, "metric"));
    if (!cells_.empty() && summary_.points.size() > cells_.size())
      omitted.push_back(counted(summary_.points.size() - cells_.size(), "point"));
    return omitted.empty() ? "" : "not shown: " + join_text(omitted, " and ");
  }

  void add_advice() {
    std::vector<std::string>& advice = result_.advice;
    if (const std::vector<std::string> series = statistics_.series_labels(); !series.empty())
      advice.push_back("`report` draws the series: " + join_text(series, ", "));
    if (!plan_.references.empty() && (plan_.limit || !plan_.sampled.empty()))
      advice.emplace_back("`report` draws the references");
    if (has_repetitions_ && !has_variation_)
      advice.emplace_back(
          "all seeds gave the same values; add the variation that you expect, such as the link fault `jitter`");
    if (!similar_throughputs_.empty()) advice.push_back(offered_load_remark());
    if (!result_.omitted.empty())
      advice.push_back(result_.omitted + "; --where selects points, and `report` shows all");
  }

  std::string value(std::size_t point, const std::string& path) const {
    const std::string* own = plan_.points[point].find(path);
    return own ? shown_value(*own) : path.empty() ? "" : "not set";
  }

  using Metrics = std::span<const MetricSamples* const>;

  void add_tables(Metrics metrics) {
    design_ = design_parameter(plan_.paths);
    others_ = selection_.free_parameters({design_});
    if (!others_.empty()) {
      across_ = others_.front();
      others_.erase(others_.begin());
    }
    for (const std::size_t point : summary_.points) place(point);

    for (const MetricSamples* metric : metrics) add_table(*metric);
    add_further_table();

    const bool medians = std::ranges::all_of(metrics, &MetricSamples::median);
    const bool percentiles = std::ranges::all_of(
        metrics, [](const MetricSamples* metric) { return metric->summary() == SeedSummary::pooled; });
    const char* estimates = percentiles ? "percentiles" : "means";
    result_.caption.push_back(
        fmt::format("{}{}",
                    has_intervals_ ? fmt::format("{} with 95% confidence intervals", medians ? "medians" : estimates)
                    : medians      ? "medians"
                                   : "single runs",
                    designs_.size() > 1 ? fmt::format("; differences to {}, paired by seed", designs_.front()) : ""));
    if (has_pooled_) result_.caption.emplace_back(kPooledCaption);
    if (has_references_)
      result_.caption.emplace_back("in parentheses: the deviation of the result from that reference");
    if (!has_intervals_)
      result_.advice.emplace_back(medians ? "the intervals of medians need 6 `repetitions`"
                                          : "raise `repetitions` for intervals");
  }

  /// Adds a table with a row for each limit, which has the metrics at its value.
  void add_limit_table(Metrics metrics) {
    TextRows rows{{"", "limit", "95% interval", "runs that meet it"}};
    for (const MetricSamples* metric : metrics)
      rows.front().push_back(metric_heading(*metric, metric->display_unit().first));

    for (const Limit& limit : summary_.limits) {
      rows.push_back({limit.group.name, limit_text(plan_, limit), limit_interval_text(plan_, limit)});
      if (!limit.found) continue;
      const std::size_t point = *limit.found;
      rows.back().push_back(marks_.marked(
          fmt::format("{} of {}", summary_.progress.met_runs(plan_, point).value_or(0), plan_.repetitions),
          estimate_marks(statistics_.caveats(point), {.values = plan_.repetitions}, true,
                         std::ranges::any_of(metrics, &MetricSamples::is_duration))));
      for (const MetricSamples* metric : metrics)
        rows.back().push_back(marks_.marked_text(metric->at(point), metric->display_unit().second, false));
    }

    const std::string label = statistics_.label(plan_.limit.value_or(LimitRule()).parameter, plan_.paths);
    result_.tables.push_back({limit_heading(plan_, label), std::move(rows)});
    result_.caption = limit_remarks(plan_, summary_.limits);
  }

  /// Adds a table for each metric, with a row for each sampled parameter and a column for each design.
  void add_correlation_tables(Metrics metrics) {
    bool has_gaps = false;
    for (const MetricSamples* metric : metrics) {
      TextRows rows{{""}};
      for (const std::string& path : plan_.sampled) rows.push_back({statistics_.label(path, plan_.paths)});
      const std::vector<SampledEffect> effects = sampled_effects(plan_, summary_.points, *metric);
      const bool omits_points =
          std::ranges::any_of(summary_.points, [&](std::size_t point) { return !metric->at(point).absence.empty(); });

      for (std::size_t i = 0; i < effects.size(); i++) {
        const std::size_t row = i % plan_.sampled.size();
        if (row == 0) rows.front().push_back(effects[i].group.name);
        rows[row + 1].push_back(marks_.marked(estimate_text(effects[i].correlation, 1, true), omits_points ? "T" : ""));
        has_gaps = has_gaps || (effects[i].correlation.values == 0 && !omits_points);
      }
      result_.tables.push_back(
          {fmt::format("rank correlation of {} with each sampled parameter", metric->label), std::move(rows)});
    }

    result_.caption.emplace_back("Spearman's coefficients with 95% confidence intervals");
    result_.advice.emplace_back("`report` draws the scatter plots");
    if (has_gaps)
      result_.caption.emplace_back(
          "  –  no coefficient: the parameter is not a number, or it or the metric does not vary");
  }

  void place(std::size_t point) {
    const auto admits = [this](std::vector<std::string>& list, std::set<std::string>& known, const std::string& name,
                               std::size_t most) {
      if (list.size() < limited(most) && known.insert(name).second) list.push_back(name);
      return known.contains(name);
    };
    if (groups_max_ == 0) groups_max_ = std::max<std::size_t>(1, kComparedRowsMax / selection_.combinations({design_}));

    std::string group;
    for (const std::string& path : others_)
      group +=
          fmt::format("{}{} = {}", group.empty() ? "" : ", ", statistics_.label(path, plan_.paths), value(point, path));

    const std::string design = value(point, design_), column = value(point, across_);
    if (admits(designs_, known_designs_, design, kComparedRowsMax) &&
        admits(columns_, known_columns_, column, kComparedColumnsMax) &&
        admits(groups_, known_groups_, group, groups_max_))
      cells_[{group, design, column}] = point;
  }

  static constexpr double kSimilarShare = 0.1;

  nlohmann::ordered_json declaration_of(const MetricSamples& metric) const {
    const auto presentation = parse_json<nlohmann::ordered_json>(plan_.presentation);
    for (const auto& each : presentation.at("metrics"))
      if (each.value("name", "") == metric.name) return each;
    return nlohmann::ordered_json::object();
  }

  bool is_optional(const MetricSamples& metric) const {
    return declaration_of(metric).value("optional", false) &&
           std::ranges::count(plan_.references, metric.name, &MetricReference::metric) == 0;
  }

  bool is_throughput(const MetricSamples& metric) const {
    return declaration_of(metric).value("path", metric.name) == "performance.completed_per_s";
  }

  bool all_keep_up(const std::string& group, const std::string& column) const {
    return std::ranges::all_of(designs_, [&](const std::string& design) {
      const auto cell = cells_.find({group, design, column});
      const PointCaveats caveats = cell == cells_.end() ? PointCaveats() : statistics_.caveats(cell->second);
      return caveats.kept_up == caveats.runs && caveats.failed + caveats.saturated + caveats.incomplete == 0;
    });
  }

  /// The remark names the columns that it concerns, and their groups of rows unless it concerns all.
  std::string offered_load_remark() const {
    std::vector<std::string> places;
    for (const std::string& column : columns_) {
      std::vector<std::string> groups = groups_;
      std::erase_if(groups, [&](const std::string& group) { return !similar_throughputs_.contains({group, column}); });
      if (groups.size() == groups_.size())
        places.push_back(column);
      else if (!groups.empty())
        places.push_back(fmt::format("{} ({})", column, join_text(groups, "; ")));
    }

    const std::string head =
        across_.empty() ? "" : fmt::format("{} {}: ", statistics_.label(across_, plan_.paths), join_text(places, ", "));
    return head + "under an open loop that all designs keep up with, throughputs differ only by the work in flight";
  }

  void add_rows(const MetricSamples& metric, double factor, const std::string& group, const std::string& design,
                TextRows& rows) {
    std::vector<std::string> means{design_.empty() ? group : design}, differences{"  difference"};
    if (means.front().empty() && !plan_.references.empty()) means.front() = "simulated";

    bool present = false, compared = false;
    for (const std::string& column : columns_) {
      const auto own = cells_.find({group, design, column}), first = cells_.find({group, designs_.front(), column});
      std::string &mean = means.emplace_back(), &difference = differences.emplace_back();
      if (own == cells_.end()) continue;

      const PointEstimate estimate = metric.at(own->second);
      const bool complete = summary_.progress.of_point(plan_, own->second).complete();
      mean = marks_.marked(estimate_text(estimate, factor, false),
                           estimate_marks(statistics_.caveats(own->second), estimate, complete, metric.is_duration()));
      present = true;

      const bool is_repeated = metric.runs_at(own->second) > 1;
      has_repetitions_ = has_repetitions_ || (is_repeated && !metric.binary);
      has_variation_ = has_variation_ || metric.varies_at(own->second);
      has_intervals_ = has_intervals_ || estimate.interval || (is_repeated && !estimate.absence.empty());
      has_pooled_ = has_pooled_ || (is_repeated && estimate.units > 0);

      if (first == cells_.end() || first == own) continue;
      const PointEstimate paired = metric.difference(own->second, first->second);
      difference = marks_.marked(estimate_text(paired, factor, true),
                                 difference_mark(paired, estimate, metric.at(first->second)));
      compared = true;

      if (paired.mean != 0 && is_throughput(metric) && std::abs(paired.mean) < kSimilarShare * estimate.mean &&
          all_keep_up(group, column))
        similar_throughputs_.insert({group, column});
    }

    if (present) rows.push_back(std::move(means));
    if (compared) rows.push_back(std::move(differences));
  }

  /// The row is left out if it would add nothing to the differences, because these are all 0 or have no value.
  void add_change_row(const MetricSamples& metric, const std::string& group, const std::string& design,
                      TextRows& rows) {
    std::map<std::string, PointEstimate> changes;
    bool is_needed = false;
    for (const std::string& column : columns_) {
      const auto own = cells_.find({group, design, column}), first = cells_.find({group, designs_.front(), column});
      if (own == cells_.end() || first == cells_.end() || first == own) continue;
      const PointEstimate& change = changes[column] = metric.change(own->second, first->second);
      is_needed = is_needed || (change.values > 0 ? change : metric.difference(own->second, first->second)).mean != 0;
    }
    if (!is_needed) return;

    TextRow& row = rows.emplace_back(TextRow{"  change [%]"});
    for (const std::string& column : columns_)
      row.push_back(changes.contains(column) ? marks_.marked_text(changes.at(column), 0.01, true) : "");
  }

  void add_reference_rows(const MetricSamples& metric, double factor, const std::string& group,
                          const std::string& design, TextRows& rows) {
    for (const MetricReference& reference : plan_.references) {
      if (reference.metric != metric.name) continue;

      TextRow row{"  " + reference.name};
      bool has_values = false;
      for (const std::string& column : columns_) {
        const auto own = cells_.find({group, design, column});
        const std::optional<double> expected =
            own == cells_.end() ? std::nullopt : reference.at(plan_.points[own->second]);
        row.push_back(expected ? reference_text(*expected, metric.at(own->second), factor) : "–");
        has_values = has_values || expected;
      }
      if (!has_values) continue;

      rows.push_back(std::move(row));
      has_references_ = true;
    }
  }

  void add_table(const MetricSamples& metric) {
    const auto [unit, factor] = metric.display_unit();
    TextRows rows{{statistics_.label(across_, plan_.paths)}};
    rows.front().insert(rows.front().end(), columns_.begin(), columns_.end());
    for (const std::string& group : groups_) {
      if (!design_.empty() && !group.empty()) rows.push_back({group + ":"});
      for (const std::string& design : designs_) {
        add_rows(metric, factor, group, design, rows);
        add_change_row(metric, group, design, rows);
        add_reference_rows(metric, factor, group, design, rows);
      }
    }
    result_.tables.push_back({metric_heading(metric, unit), std::move(rows)});
  }

  /// The remaining main figures share one table without differences, as far as they fit.
  void add_further_table() {
    constexpr std::size_t kRowsMax = 24;
    const std::size_t rows_each = groups_.size() * designs_.size();
    TextRows rows{{statistics_.label(across_, plan_.paths)}};
    rows.front().insert(rows.front().end(), columns_.begin(), columns_.end());

    for (; !further_.empty() && rows.size() + rows_each <= kRowsMax; further_.erase(further_.begin())) {
      const MetricSamples& metric = *further_.front();
      const auto [unit, factor] = metric.display_unit();
      for (const std::string& group : groups_)
        for (const std::string& design : designs_) {
          TextRows own;
          add_rows(metric, factor, group, design, own);
          if (own.empty()) continue;
          std::vector<std::string> names{metric_heading(metric, unit), group, design};
          std::erase(names, "");
          rows.emplace_back(std::move(own.front())).front() = join_text(names, ", ");
        }
    }
    if (rows.size() > 1) result_.tables.push_back({"other main figures", std::move(rows)});
  }

  const bool is_limited_;
  const SweepSummary& summary_;
  const SweepPlan& plan_;
  const PointStatistics& statistics_;
  const PointSelection selection_;
  std::string design_, across_;      ///< the parameters of rows and columns; either may be empty
  std::vector<std::string> others_;  ///< each combination of their values is a group of rows
  std::vector<std::string> groups_, designs_, columns_;
  std::set<std::string> known_groups_, known_designs_, known_columns_;  ///< They have the same names, for searching.
  std::vector<const MetricSamples*> further_;                           ///< main figures that have no table yet
  bool has_intervals_ = false;
  bool has_repetitions_ = false;  ///< Verdicts do not count, because they are equal in most sound studies.
  bool has_variation_ = false;
  bool has_references_ = false;
  bool has_pooled_ = false;
  /// The groups and columns in which all designs keep up, but their throughputs differ a little.
  std::set<std::pair<std::string, std::string>> similar_throughputs_;
  std::size_t groups_max_ = 0;
  std::map<std::array<std::string, 3>, std::size_t> cells_;  ///< the points by group, design and column
  MarkLegend marks_;
  ComparedPoints result_;
};

/// Returns the main figures, and all stored numbers of the users' outcomes that declare none.
std::vector<MainFigure> figures_by_default(const Store& store, const nlohmann::ordered_json& presentation) {
  std::vector<MainFigure> figures = known_main_figures(presentation);
  if (!presentation.contains(kOutcomesWithoutFigures)) return figures;

  std::set<std::string> paths;
  store.each_run([&](RunRecord&& run) {
    for (const auto& outcome : presentation.at(kOutcomesWithoutFigures))
      for (const Metric& metric : run.metrics)
        if (metric.name.starts_with(fmt::format("outcome.{}.", outcome.get<std::string>()))) paths.insert(metric.name);
  });

  std::vector<MainFigure> own;
  own.reserve(paths.size());
  for (const std::string& path : paths)
    own.push_back(
        {.name = path, .label = path.substr(path.find('.') + 1), .path = path, .share = path.ends_with("_share")});
  figures.insert(std::ranges::find(figures, traffic_figures().front()), own.begin(), own.end());
  return figures;
}

}  // namespace

// The interval's width has two digits, and the mean the same decimals but at most four digits.
std::string estimate_text(const PointEstimate& estimate, double factor, bool with_sign) {
  if (estimate.values == 0) return "–";
  const auto [low, high] = estimate.interval.value_or(ConfidenceInterval());
  const double mean = estimate.mean / factor, half = estimate.half_width.value_or((high - low) / 2) / factor;
  const auto decimals_for = [](double value, int digits) {
    return value == 0 ? 0 : std::clamp(digits - 1 - static_cast<int>(std::floor(std::log10(std::abs(value)))), 0, 12);
  };
  const int decimals = half > 0 ? std::min(decimals_for(half, 2), decimals_for(std::max(std::abs(mean), half), 4))
                       : std::abs(mean - std::round(mean)) <= 1e-12 * std::abs(mean) ? 0
                                                                                     : decimals_for(mean, 4);

  std::string text = fmt::format("{}{:.{}f}", with_sign && mean > 0 ? "+" : "", mean, decimals);
  if (estimate.half_width)
    text += fmt::format(" ± {:.{}f}", half, half > 0 ? decimals : 0);
  else if (estimate.interval)
    text += fmt::format(" [{:.{}f}, {:.{}f}]", low / factor, decimals, high / factor, decimals);
  return text;
}

ComparedPoints compare_points(const Store& store, const SweepPlan& plan, const Where& where, TableReader reader) {
  if (names_its_metrics(plan)) return SweepComparison(SweepSummary(store, plan, where), reader).compare();

  // The sweep has stored all numbers under their paths. Messages per unit are counted only on request, so their total
  // gets a table.
  auto presentation =
      parse_json<nlohmann::ordered_json>(plan.presentation.empty() ? R"({"labels":{}})" : plan.presentation);
  std::vector<std::string> paths;
  const std::vector<MetricSpec> defaults = default_metrics({});
  for (const MainFigure& figure : figures_by_default(store, presentation)) {
    const auto spec = std::ranges::find(defaults, figure.name, &MetricSpec::name);
    nlohmann::ordered_json entry = main_figure_json(figure);
    entry["name"] = paths.emplace_back(figure.path);
    entry["optional"] = figure.name != "messages_sent" && (spec == defaults.end() || spec->optional);
    presentation["metrics"].push_back(std::move(entry));
  }

  SweepPlan shown = plan;
  shown.presentation = json_line(presentation);
  const SweepSummary summary(store, shown, where, paths);
  return SweepComparison(summary, reader).compare();
}

std::string point_table(const std::vector<MetricSamples>& metrics, const PointCaveats& caveats, bool complete) {
  if (metrics.empty()) return {};
  MarkLegend marks;
  TextRows rows;
  for (const MetricSamples& metric : metrics) {
    const auto [unit, factor] = metric.display_unit();
    const PointEstimate estimate = metric.at(0);
    rows.emplace_back().push_back(metric_heading(metric, unit));
    rows.back().push_back(marks.marked(estimate_text(estimate, factor, false),
                                       estimate_marks(caveats, estimate, complete, metric.is_duration())));
  }

  std::vector<std::string> caption = marks.legend();
  if (std::ranges::count(metrics, SeedSummary::pooled, &MetricSamples::summary) > 0)
    caption.emplace(caption.begin(), kPooledCaption);
  return aligned_rows(rows) + "\nmeans with 95% confidence intervals; --verbose prints all results\n" +
         console_text({.caption = caption});
}

}  // namespace conclave

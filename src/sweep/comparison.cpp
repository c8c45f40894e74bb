#include "sweep/comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "core/join_text.hpp"
#include "core/wording.hpp"
#include "sweep/point_statistics.hpp"
#include "sweep/progress_tally.hpp"

namespace conclave {

namespace {

constexpr std::size_t kComparedMetricsMax = 6, kComparedColumnsMax = 8, kComparedRowsMax = 16, kComparisonWidth = 120;

std::size_t characters_in(const std::string& text) {
  return std::ranges::count_if(text, [](char byte) { return (byte & 0xc0) != 0x80; });
}

/// `12.3 ± 1.4`. The interval has two digits, and the mean the same decimals but at most four digits.
std::string estimate_text(const PointEstimate& estimate, double factor, bool with_sign) {
  if (estimate.values == 0) return "–";
  const double mean = estimate.mean / factor, half = estimate.half_width.value_or(0) / factor;
  const auto decimals_for = [](double value, int digits) {
    return value == 0 ? 0 : std::clamp(digits - 1 - static_cast<int>(std::floor(std::log10(std::abs(value)))), 0, 12);
  };
  const int decimals = half > 0 ? std::min(decimals_for(half, 2), decimals_for(std::max(std::abs(mean), half), 4))
                       : std::abs(mean - std::round(mean)) <= 1e-12 * std::abs(mean) ? 0
                                                                                     : decimals_for(mean, 4);
  std::string text = fmt::format("{}{:.{}f}", with_sign && mean > 0 ? "+" : "", mean, decimals);
  if (estimate.half_width) text += fmt::format(" ± {:.{}f}", half, half > 0 ? decimals : 0);
  return text;
}

using TextRows = std::vector<std::vector<std::string>>;

/// Columns that do not fit continue below, beside a copy of the first.
std::string aligned_rows(const TextRows& rows) {
  constexpr std::size_t kGap = 3;
  std::vector<std::size_t> widths(rows.front().size());
  for (const auto& row : rows)
    for (std::size_t i = 0; i < row.size() && row.size() > 1; i++)
      widths[i] = std::max(widths[i], characters_in(row[i]) + kGap);
  std::string text;
  for (std::size_t from = 1, until = 1; from < widths.size(); from = until) {
    std::size_t width = widths[0] + widths[until++];
    while (until < widths.size() && width + widths[until] <= kComparisonWidth) width += widths[until++];
    for (const auto& row : rows) {
      std::string line = "  ";
      for (std::size_t i = 0; i < std::min(until, row.size()); i = std::max(i + 1, from))
        line += row[i] + std::string(widths[i] - std::min(widths[i], characters_in(row[i])), ' ');
      if (line.erase(line.find_last_not_of(' ') + 1); !line.empty()) text += line + '\n';
    }
  }
  return text;
}

/// The letters that qualify a mean.
class CaveatMarks {
 public:
  /// `complete` is false if some runs of the point are not done.
  std::string of(const PointCaveats& caveats, const PointEstimate& estimate, bool complete) {
    std::string found;
    if (caveats.failed > 0) found += use('F', "failed: a run failed a check or has no results");
    if (caveats.incomplete > 0)
      found += use('I', "incomplete: a run has failed or overdue work, which its latency omits");
    if (estimate.values < caveats.with_results || !complete)
      found += use('M', "missing: some runs are not done, or lack the metric");
    if (caveats.is_saturated())
      found += use('S', "saturated: the backlog kept growing, so the latency depends on the length of the run");
    return found.empty() ? found : " " + found;
  }

  char use(char mark, std::string_view meaning) {
    meanings_[mark] = meaning;
    return mark;
  }

  /// A line for each mark that was used.
  std::string legend() const {
    std::string lines;
    for (const auto& [mark, meaning] : meanings_) lines += fmt::format("  {}  {}\n", mark, meaning);
    return lines;
  }

 private:
  std::map<char, std::string_view> meanings_;
};

std::string metric_heading(const MetricSamples& metric, const std::string& unit) {
  return unit.empty() ? metric.label : fmt::format("{} [{}]", metric.label, unit);
}

class SweepComparison {
 public:
  SweepComparison(const Store& store, const SweepPlan& plan, const Where& where) : plan_(plan) {
    statistics_.present(plan);
    if (!statistics_.has_named_metrics()) return;
    store.each_run([&](RunRecord&& run) {
      if (!plan.includes(run)) return;
      progress_.add(plan, run);
      if (where.has(plan.points[run.point], run)) statistics_.add(run);
    });
    for (std::size_t point = 0; point < plan.points.size(); point++)
      if (where.has(plan.points[point], point)) points_.push_back(point);
    choose_parameters();
    for (const std::size_t point : points_) place(point);
  }

  std::string text() {
    const std::vector<const MetricSamples*> metrics = statistics_.metrics(false);
    if (metrics.empty()) return {};
    std::string out;
    for (const MetricSamples* metric : std::span(metrics).first(std::min(metrics.size(), kComparedMetricsMax)))
      out += table(*metric);
    out += fmt::format(
        "\n{}{}\n",
        has_intervals_ ? "means with 95% confidence intervals" : "single runs, so raise `repetitions` for intervals",
        designs_.size() > 1 ? fmt::format("; differences to {}, paired by seed", designs_.front()) : "");
    out += marks_.legend();
    std::vector<std::string> omitted;
    if (metrics.size() > kComparedMetricsMax)
      omitted.push_back(counted(metrics.size() - kComparedMetricsMax, "metric"));
    if (points_.size() > cells_.size()) omitted.push_back(counted(points_.size() - cells_.size(), "point"));
    if (!omitted.empty())
      out +=
          fmt::format("not shown: {}; --where selects points, and `report` shows all\n", join_text(omitted, " and "));
    return out;
  }

 private:
  std::string value(std::size_t point, const std::string& path) const {
    const std::string* own = plan_.points[point].find(path);
    return own ? shown_value(*own) : path.empty() ? "" : "not set";
  }

  std::size_t combinations(const std::vector<std::string>& paths) const {
    std::set<std::string> keys;
    for (const std::size_t point : points_) {
      std::string key;
      for (const std::string& path : paths) key += value(point, path) + '\n';
      keys.insert(std::move(key));
    }
    return keys.size();
  }

  /// Leaves out parameters that the earlier ones determine, as zipped and derived ones are.
  void choose_parameters() {
    for (const std::string_view path : {kScenarioPath, kDesignPath})
      if (std::ranges::count(plan_.paths, path) > 0) design_ = path;
    std::vector<std::string> chosen{design_};
    std::size_t distinct = combinations(chosen);
    for (const std::string& path : plan_.paths) {
      chosen.push_back(path);
      if (const std::size_t before = std::exchange(distinct, combinations(chosen)); distinct == before)
        chosen.pop_back();
    }
    if (chosen.size() == 1) return;
    across_ = chosen[1];
    others_.assign(chosen.begin() + 2, chosen.end());
  }

  void place(std::size_t point) {
    const auto admits = [](std::vector<std::string>& list, const std::string& name, std::size_t most) {
      if (std::ranges::count(list, name) == 0 && list.size() < most) list.push_back(name);
      return std::ranges::count(list, name) > 0;
    };
    if (groups_max_ == 0) groups_max_ = std::max<std::size_t>(1, kComparedRowsMax / combinations({design_}));
    std::string group;
    for (const std::string& path : others_)
      group +=
          fmt::format("{}{} = {}", group.empty() ? "" : ", ", statistics_.label(path, plan_.paths), value(point, path));
    const std::string design = value(point, design_), column = value(point, across_);
    if (admits(designs_, design, kComparedRowsMax) && admits(columns_, column, kComparedColumnsMax) &&
        admits(groups_, group, groups_max_))
      cells_[{group, design, column}] = point;
  }

  void add_rows(const MetricSamples& metric, double factor, const std::string& group, const std::string& design,
                TextRows& rows) {
    std::vector<std::string> means{design_.empty() ? group : design}, differences{"  difference"};
    bool present = false, compared = false;
    for (const std::string& column : columns_) {
      const auto own = cells_.find({group, design, column}), first = cells_.find({group, designs_.front(), column});
      std::string &mean = means.emplace_back(), &difference = differences.emplace_back();
      if (own == cells_.end()) continue;
      const PointEstimate estimate = metric.at(own->second);
      mean = estimate_text(estimate, factor, false) +
             marks_.of(statistics_.caveats(own->second), estimate, progress_.of_point(plan_, own->second).complete());
      present = true;
      has_intervals_ = has_intervals_ || estimate.half_width;
      if (first == cells_.end() || first == own) continue;
      const PointEstimate paired = metric.difference(own->second, first->second);
      difference = estimate_text(paired, factor, true);
      if (paired.values < std::max(estimate.values, metric.at(first->second).values)) {
        difference += " U";
        marks_.use('U', "unpaired: the difference omits seeds for which only one design has a value");
      }
      compared = true;
    }
    if (present) rows.push_back(std::move(means));
    if (compared) rows.push_back(std::move(differences));
  }

  std::string table(const MetricSamples& metric) {
    const auto [unit, factor] = metric.display_unit();
    TextRows rows{{statistics_.label(across_, plan_.paths)}};
    rows.front().insert(rows.front().end(), columns_.begin(), columns_.end());
    for (const std::string& group : groups_) {
      if (!design_.empty() && !group.empty()) rows.push_back({group + ":"});
      for (const std::string& design : designs_) add_rows(metric, factor, group, design, rows);
    }
    return fmt::format("\n{}\n{}", metric_heading(metric, unit), aligned_rows(rows));
  }

  const SweepPlan& plan_;
  PointStatistics statistics_;
  ProgressTally progress_;
  std::vector<std::size_t> points_;  ///< the selected ones
  std::string design_, across_;      ///< the parameters of rows and columns; either may be empty
  std::vector<std::string> others_;  ///< each combination of their values is a group of rows
  std::vector<std::string> groups_, designs_, columns_;
  bool has_intervals_ = false;
  std::size_t groups_max_ = 0;
  std::map<std::array<std::string, 3>, std::size_t> cells_;  ///< the points by group, design and column
  CaveatMarks marks_;
};

}  // namespace

std::string comparison_text(const Store& store, const SweepPlan& plan, const Where& where) {
  return SweepComparison(store, plan, where).text();
}

std::string point_table(const std::vector<MetricSamples>& metrics, const PointCaveats& caveats, bool complete) {
  if (metrics.empty()) return {};
  CaveatMarks marks;
  TextRows rows;
  for (const MetricSamples& metric : metrics) {
    const auto [unit, factor] = metric.display_unit();
    const PointEstimate estimate = metric.at(0);
    rows.emplace_back().push_back(metric_heading(metric, unit));
    rows.back().push_back(estimate_text(estimate, factor, false) + marks.of(caveats, estimate, complete));
  }
  return aligned_rows(rows) + "\nmeans with 95% confidence intervals; --verbose prints all results\n" + marks.legend();
}

}  // namespace conclave

// The estimates and intervals of a sweep's points, for the console, the page and the figures.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/sweep/statistics/intervals.hpp"
#include "tools/sweep/statistics/pooled_percentile.hpp"
#include "tools/sweep/storage/plan.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

/// How the runs of a point give its estimate.
enum class SeedSummary : std::uint8_t {
  mean,
  median,
  pooled,               ///< the percentile of all their units
  mean_of_percentiles,  ///< for runs without histograms, and for arithmetic on percentiles
};
std::string_view name_of(SeedSummary summary);

/// The values of one metric in all runs.
class MetricSamples {
 public:
  std::string name;
  std::string label;
  std::string unit;
  bool share = false;             ///< shown as a percentage
  bool binary = false;            ///< by its definition, each run has 0 or 100%
  bool median = false;            ///< summarised by the median over seeds instead of the mean
  bool takes_percentile = false;  ///< See takes_latency_percentile().
  bool converted = false;         ///< The sweep file has chosen the unit, so it is shown in that.
  MetricShape shape = MetricShape::number;
  std::string entry_of;  ///< for `NAME[3]`, the declared metric NAME

  void add(std::size_t point, std::uint64_t seed, double value, PercentileSample sample = {});
  PointEstimate at(std::size_t point) const;
  /// The number of the point's runs that have the metric.
  std::size_t runs_at(std::size_t point) const { return samples_.contains(point) ? samples_.at(point).size() : 0; }
  SeedSummary summary_at(std::size_t point) const;
  /// The summary of all points. It is `pooled` only if each of them is.
  SeedSummary summary() const;
  /// Whether the runs of the point have different values.
  bool varies_at(std::size_t point) const;
  /// The difference to the baseline, from the seeds that both points have.
  PointEstimate difference(std::size_t point, std::size_t baseline) const;
  /// That difference as a share of the baseline's size. It has no value if the baseline's interval includes 0.
  PointEstimate change(std::size_t point, std::size_t baseline) const;
  /// The unit that suits the median of the means, and its size in `unit`. That of a count is empty.
  std::pair<std::string, double> display_unit() const;
  /// A duration, such as a latency, covers only the work that was completed.
  bool is_duration() const;

 private:
  /// The value that stands for 100%, if it is a share.
  std::optional<double> whole() const;
  std::vector<RunValue> runs_of(std::size_t point) const;
  /// The runs of both points whose seeds both have, in the same order.
  std::pair<std::vector<RunValue>, std::vector<RunValue>> paired_runs(std::size_t point, std::size_t baseline) const;

  /// The seeds and values of each point.
  std::map<std::size_t, std::vector<std::pair<std::uint64_t, RunValue>>> samples_;
  mutable std::map<std::size_t, PointEstimate> pooled_;  ///< The pooled estimates so far, which are costly.
};

/// Counts of the runs whose values need a caveat.
struct PointCaveats {
  std::size_t runs = 0;
  std::size_t with_results = 0;
  std::size_t failed = 0;  ///< without results, or with a failed check
  std::size_t saturated = 0;
  std::size_t kept_up = 0;         ///< See RunRecord::has_kept_up. Only PointStatistics counts these.
  std::size_t incomplete = 0;      ///< some work failed, was dropped or is overdue
  std::size_t partly_counted = 0;  ///< The metrics leave out work of Byzantine or crashed agents.

  void add(const RunVerdict& verdict);
  bool is_saturated() const { return saturated > 0 && 2 * saturated >= with_results; }
};

class PointStatistics {
 public:
  /// Takes the order and the labels of metrics and parameters. Call it before the plan's runs are added.
  void present(const SweepPlan& plan);
  void add(const RunRecord& run);

  /// Whether a plan has named its metrics.
  bool has_named_metrics() const { return !declared_.empty(); }
  /// The labels of the named metrics that have several values in each run.
  std::vector<std::string> series_labels() const;
  /// The metrics that some run has: the named ones in their order, then with `all` the others by name.
  std::vector<const MetricSamples*> metrics(bool all) const;
  PointCaveats caveats(std::size_t point) const { return point < caveats_.size() ? caveats_[point] : PointCaveats{}; }
  /// The label of one of the parameters `paths`.
  std::string label(const std::string& path, const std::vector<std::string>& paths) const;

 private:
  std::vector<MetricSamples> declared_;                                   ///< without values
  std::map<std::pair<std::string, std::string>, MetricSamples> metrics_;  ///< The key is the metric's name and unit.
  std::map<std::string, std::string> labels_;
  EntryNames entry_names_;
  std::vector<PointCaveats> caveats_;
};

}  // namespace conclave

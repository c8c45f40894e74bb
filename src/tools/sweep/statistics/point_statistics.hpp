// The means and intervals of a sweep's points, for the console, the page and the figures.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/sweep/statistics/intervals.hpp"
#include "tools/sweep/storage/plan.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

/// The values of one metric in all runs.
class MetricSamples {
 public:
  std::string name;
  std::string label;
  std::string unit;
  bool share = false;   ///< shown as a percentage
  bool binary = false;  ///< by its definition, each run has 0 or 100%
  bool median = false;  ///< summarised by the median over seeds instead of the mean
  MetricShape shape = MetricShape::number;
  std::string entry_of;  ///< for `NAME[3]`, the declared metric NAME

  void add(std::size_t point, std::uint64_t seed, double value) { samples_[point].emplace_back(seed, value); }
  PointEstimate at(std::size_t point) const;
  /// Whether the runs of the point have different values.
  bool varies_at(std::size_t point) const;
  /// The mean or median difference between runs with the same seed.
  PointEstimate difference(std::size_t point, std::size_t baseline) const;
  /// The unit that suits the median of the means, and its size in `unit`. That of a count is empty.
  std::pair<std::string, double> display_unit() const;
  /// A duration, such as a latency, covers only the work that was completed.
  bool is_duration() const;

 private:
  /// The value that stands for 100%, if it is a share.
  std::optional<double> whole() const;

  /// The seeds and values of each point.
  std::map<std::size_t, std::vector<std::pair<std::uint64_t, double>>> samples_;
};

/// Counts of the runs whose values need a caveat.
struct PointCaveats {
  std::size_t runs = 0;
  std::size_t with_results = 0;
  std::size_t failed = 0;  ///< without results, or with a failed check
  std::size_t saturated = 0;
  std::size_t incomplete = 0;  ///< some work failed, was dropped or is overdue
  std::size_t session_limited = 0;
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

// The answers of a sweep as values: its estimates, their paired differences, its limits and its rank correlations.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "tools/sweep/design/where.hpp"
#include "tools/sweep/running/progress_tally.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

/// The effect of one sampled parameter on a metric, among the points of one design.
struct SampledEffect {
  PointSelection::Group group;
  std::string parameter;
  PointEstimate correlation;  ///< without values if the parameter is not a number, or nothing varies
};

/// `offset` is the number that the plan's first point has in `metric`.
std::vector<SampledEffect> sampled_effects(const SweepPlan& plan, const std::vector<std::size_t>& points,
                                           const MetricSamples& metric, std::size_t offset = 0);

/// For each of the `points` of a later design, the point of the first design with the same other values.
std::map<std::size_t, std::size_t> baseline_points(const SweepPlan& plan, const std::vector<std::size_t>& points);

/// A sweep that keeps all numbers of its runs has no summary in `sweep status --json`.
bool names_its_metrics(const SweepPlan& plan);

/// Summarises the runs that `where` selects. Borrows the plan. docs/reference/sweep-rules.md lists the keys of the
/// JSON.
class SweepSummary {
 public:
  /// If `only` names metrics, the others are not kept.
  SweepSummary(const Store& store, const SweepPlan& its_plan, const Where& where,
               const std::vector<std::string>& only = {});

  /// An object for each metric at each point that has it. Unless `all`, only of the named metrics that are numbers.
  nlohmann::ordered_json estimates_json(bool all) const;
  /// An object with `estimates`, and with `limits` and `correlations` if the sweep has them.
  nlohmann::ordered_json json() const;

  const SweepPlan& plan;
  PointStatistics statistics;
  ProgressTally progress;
  std::vector<std::size_t> points;  ///< the selected points
  std::vector<Limit> limits;

 private:
  nlohmann::ordered_json limit_json(const Limit& limit) const;
};

}  // namespace conclave

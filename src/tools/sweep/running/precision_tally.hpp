// The precision that each point of a sweep with a stop rule has reached.
//
// The stop rule (statistics/stop_rule.hpp) takes the repetitions in their order, and runs without the metric count
// towards `max`. For a percentile, it is evaluated at most 16 times while the runs double. For a nearly normal metric,
// its 95% intervals hold the true mean in 94% to 95% of the points. n equal values meet it only if (1 - rel_ci)^n <= 1
// - confidence. `reached` says whether the final interval meets `rel_ci`, also if `max` stopped the point.
//
// For a percentile, the key `mean` holds that percentile.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/sweep/statistics/stop_rule.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

struct PointPrecision {
  std::size_t point = 0;
  std::size_t runs = 0;
  Precision precision;

  /// Returns `±4.2%`, `all values are equal` or `no estimate`, and the number of values if some runs have none.
  std::string text() const;
};

class PrecisionTally {
 public:
  /// Runs may come in any order. Does nothing if the plan has no stop rule.
  void add(const SweepPlan& plan, const RunRecord& run);
  /// Returns the precision of the points that have runs, in their order.
  std::vector<PointPrecision> points(const SweepPlan& plan) const;

 private:
  std::map<std::size_t, std::map<std::uint64_t, std::optional<RunValue>>>
      values_;  ///< The value of each point and seed.
};

/// Returns a text such as "21 of 40 points reached ±5% for the mean of `latency`". Requires a stop rule.
std::string precision_summary(const SweepPlan& plan, const std::vector<PointPrecision>& points);

}  // namespace conclave

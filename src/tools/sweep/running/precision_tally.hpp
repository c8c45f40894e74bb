// The precision that each point of a sweep with a stop rule has reached.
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

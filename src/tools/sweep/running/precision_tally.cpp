#include "tools/sweep/running/precision_tally.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace conclave {

std::string PointPrecision::text() const {
  const std::optional<double> relative = precision.relative();
  std::string width = precision.all_equal ? "all values are equal"
                      : relative          ? fmt::format("±{:.3g}%", *relative * 100)
                                          : "no estimate";
  if (!precision.absence.empty()) width = precision.absence;
  if (precision.values == runs) return width;
  return fmt::format("{} ({} of {} runs {} a value)", width, precision.values, runs,
                     precision.values == 1 ? "has" : "have");
}

void PrecisionTally::add(const SweepPlan& plan, const RunRecord& run) {
  if (plan.until) values_[run.point][run.seed] = run_value(run, plan.until->metric);
}

std::vector<PointPrecision> PrecisionTally::points(const SweepPlan& plan) const {
  std::vector<PointPrecision> all;
  if (!plan.until) return all;
  for (const auto& [point, runs] : values_) {
    std::vector<RunValue> values;
    for (const auto& [seed, value] : runs)
      if (value) values.push_back(*value);
    all.push_back({point, runs.size(), precision_of(*plan.until, values)});
  }
  return all;
}

std::string precision_summary(const SweepPlan& plan, const std::vector<PointPrecision>& points) {
  const StopRule rule = plan.until.value_or(StopRule{});
  const auto reached =
      std::count_if(points.begin(), points.end(), [](const PointPrecision& each) { return each.precision.reached; });
  const bool is_pooled =
      std::ranges::any_of(points, [](const PointPrecision& each) { return each.precision.is_pooled; });
  return fmt::format("{} of {} points reached ±{:g}% for the {} `{}`", reached, points.size(),
                     rule.rel_ci.value() * 100, is_pooled ? "percentile" : "mean of", rule.metric);
}

}  // namespace conclave

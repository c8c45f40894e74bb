#include "tools/sweep/statistics/relative_change.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

namespace conclave {

PointEstimate change_without_baseline() {
  return {.absence = std::string(kBaselineMayBeZero)};
}

PointEstimate fieller_change(std::size_t pairs, SpreadEstimate own, SpreadEstimate baseline, double reach) {
  if (baseline.value == 0) return change_without_baseline();
  PointEstimate change{pairs, (own.value - baseline.value) / std::abs(baseline.value)};
  if (pairs < 2) return change;

  const double scale = reach * reach;
  const double square = baseline.value * baseline.value - scale * sample_covariance(baseline.spread, baseline.spread);
  if (square <= 0) return change_without_baseline();

  // The ends solve a quadratic equation. Taking them as distances from the estimate avoids cancellation.
  std::vector<double> residuals;
  residuals.reserve(own.spread.size());
  for (std::size_t i = 0; i < own.spread.size(); i++)
    residuals.push_back(own.spread[i] - own.value / baseline.value * baseline.spread[i]);
  const double sign = baseline.value < 0 ? -1 : 1;
  const double shift = -sign * scale * sample_covariance(residuals, baseline.spread) / square;
  const double half = std::sqrt(shift * shift + scale * sample_covariance(residuals, residuals) / square);

  if (shift == 0) change.half_width = half;
  change.interval = ConfidenceInterval{change.mean + shift - half, change.mean + shift + half};
  return change;
}

PointEstimate mean_change(const std::vector<double>& values, const std::vector<double>& baseline) {
  const std::size_t pairs = values.size();
  if (pairs == 0) return {};
  const double reach =
      pairs < 2 ? 0 : student_quantile(pairs - 1, kIntervalConfidence) / std::sqrt(static_cast<double>(pairs));
  return fieller_change(pairs, {mean_estimate(values).mean, values}, {mean_estimate(baseline).mean, baseline}, reach);
}

PointEstimate median_change(const std::vector<double>& values, const std::vector<double>& baseline) {
  std::vector<double> changes;
  for (std::size_t i = 0; i < values.size(); i++) {
    const double difference = values[i] - baseline[i];
    changes.push_back(difference == 0 ? 0 : difference / std::abs(baseline[i]));
  }

  // A pair whose baseline is 0 has an infinite change, which matters only if it reaches the interval.
  PointEstimate change = median_estimate(std::move(changes));
  const auto [low, high] = change.interval.value_or(ConfidenceInterval());
  return std::isfinite(change.mean) && std::isfinite(low) && std::isfinite(high) ? change : change_without_baseline();
}

// Bonett and Price, "Confidence intervals for a ratio of binomial proportions based on paired data", 2006.
PointEstimate share_change(const std::vector<double>& values, const std::vector<double>& baseline) {
  if (values.empty()) return {};
  double own = 0, other = 0, either = 0, discordant = 0;
  for (std::size_t i = 0; i < values.size(); i++) {
    own += values[i] != 0;
    other += baseline[i] != 0;
    either += values[i] != 0 || baseline[i] != 0;
    discordant += (values[i] != 0) != (baseline[i] != 0);
  }
  if (other == 0) return change_without_baseline();
  PointEstimate change{values.size(), own / other - 1};
  if (values.size() < 2) return change;

  // Two of Wilson's intervals are combined, at a level that gives their ratio the standard error of its logarithm.
  const auto error_of = [either](double count) { return std::sqrt((1 - (count + 1) / (either + 2)) / (count + 1)); };
  const double joint_error = std::sqrt((discordant + 2) / ((own + 1) * (other + 1)));
  const double quantile = kNormalQuantile * joint_error / (error_of(own) + error_of(other));
  const ConfidenceInterval above = wilson_interval(own / either, either, quantile);
  const ConfidenceInterval below = wilson_interval(other / either, either, quantile);
  change.interval = ConfidenceInterval{above.low / below.high - 1, above.high / below.low - 1};
  return change;
}

}  // namespace conclave

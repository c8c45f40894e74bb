#include "tools/sweep/statistics/intervals.hpp"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <boost/math/special_functions/beta.hpp>
#include <cmath>

#include "core/assert.hpp"
#include "core/statistics/percentile.hpp"
#include "simulator/run/math_policy.hpp"
#include "tools/sweep/statistics/stop_rule.hpp"

namespace conclave {

namespace {

PointEstimate with_interval(const PointEstimate& estimate, double low, double high) {
  return {estimate.values, estimate.mean, std::nullopt, ConfidenceInterval{low, high}};
}

/// Equal values share the mean of their ranks. The ranks are centred on 0.
std::vector<double> centred_ranks(const std::vector<double>& values) {
  std::vector<double> sorted = values, ranks;
  std::ranges::sort(sorted);
  ranks.reserve(values.size());
  for (const double value : values) {
    const auto [first, last] = std::equal_range(sorted.begin(), sorted.end(), value);
    ranks.push_back(static_cast<double>((first - sorted.begin()) - (sorted.end() - last)));
  }
  return ranks;
}

}  // namespace

double student_quantile(std::uint64_t degrees, double confidence) {
  const boost::math::students_t_distribution<double, MathPolicy> distribution(static_cast<double>(degrees));
  return boost::math::quantile(distribution, 0.5 + confidence / 2);
}

double sample_covariance(std::span<const double> first, std::span<const double> second) {
  CONCLAVE_ASSERT(first.size() == second.size() && first.size() > 1);
  double first_mean = 0, second_mean = 0, products = 0;
  for (std::size_t i = 0; i < first.size(); i++) {
    const double step = first[i] - first_mean;
    first_mean += step / static_cast<double>(i + 1);
    second_mean += (second[i] - second_mean) / static_cast<double>(i + 1);
    products += step * (second[i] - second_mean);
  }
  return products / static_cast<double>(first.size() - 1);
}

ConfidenceInterval wilson_interval(double share, double trials, double quantile) {
  const double added = quantile * quantile / trials;
  const double centre = (share + added / 2) / (1 + added);
  const double half = std::sqrt(added * share * (1 - share) + added * added / 4) / (1 + added);
  return {share == 0 ? 0 : centre - half, share == 1 ? 1 : centre + half};
}

PointEstimate mean_estimate(const std::vector<double>& values) {
  if (values.size() < 2) return {values.size(), values.empty() ? 0 : values.front()};
  // equal values must give no rounding noise
  const bool all_equal = std::ranges::min(values) == std::ranges::max(values);
  const auto [mean, half] = all_equal ? MeanEstimate{values.front(), 0} : estimate_mean(values, kIntervalConfidence);
  return {values.size(), mean, half, ConfidenceInterval{mean - half, mean + half}};
}

PointEstimate bounded_mean_estimate(const std::vector<double>& values, double whole) {
  PointEstimate plain = mean_estimate(values);
  if (!plain.interval || std::ranges::min(values) < 0 || std::ranges::max(values) > whole) return plain;
  const auto [low, high] = *plain.interval;
  return low >= 0 && high <= whole ? plain : with_interval(plain, std::max(low, 0.0), std::min(high, whole));
}

PointEstimate share_estimate(const std::vector<double>& values, double whole) {
  PointEstimate plain = mean_estimate(values);
  if (!plain.interval) return plain;

  const auto [low, high] = wilson_interval(plain.mean / whole, static_cast<double>(values.size()), kNormalQuantile);
  return with_interval(plain, whole * low, whole * high);
}

PointEstimate share_difference_estimate(const std::vector<double>& differences, double whole) {
  PointEstimate plain = mean_estimate(differences);
  if (!plain.interval) return plain;

  const auto gained = static_cast<double>(std::ranges::count(differences, whole)) + 0.5;
  const auto lost = static_cast<double>(std::ranges::count(differences, -whole)) + 0.5;
  const auto pairs = static_cast<double>(differences.size() + 2);
  const double centre = (gained - lost) / pairs;
  const double half = kNormalQuantile * std::sqrt(gained + lost - (gained - lost) * centre) / pairs;
  return with_interval(plain, whole * std::max(centre - half, -1.0), whole * std::min(centre + half, 1.0));
}

PointEstimate median_estimate(std::vector<double> values) {
  if (values.empty()) return {};
  PointEstimate estimate{values.size(), percentile(values, 50)};
  const std::optional<std::size_t> rank = convincing_successes(values.size(), 0.5);
  std::ranges::sort(values);
  return rank ? with_interval(estimate, values[values.size() - *rank], values[*rank - 1]) : estimate;
}

PointEstimate rank_correlation(const std::vector<double>& first, const std::vector<double>& second) {
  CONCLAVE_ASSERT(first.size() == second.size());
  const std::vector<double> x = centred_ranks(first), y = centred_ranks(second);
  double xx = 0, xy = 0, yy = 0;
  for (std::size_t i = 0; i < x.size(); i++) {
    xx += x[i] * x[i];
    xy += x[i] * y[i];
    yy += y[i] * y[i];
  }
  if (xx == 0 || yy == 0) return {};

  const double rho = std::clamp(xy / std::sqrt(xx * yy), -1.0, 1.0);
  PointEstimate estimate{x.size(), rho};
  if (x.size() <= 3 || std::abs(rho) == 1) return estimate;

  // The variance is that of Bonett and Wright.
  const double half = kNormalQuantile * std::sqrt((1 + rho * rho / 2) / static_cast<double>(x.size() - 3));
  return with_interval(estimate, std::tanh(std::atanh(rho) - half), std::tanh(std::atanh(rho) + half));
}

std::optional<std::size_t> convincing_successes(std::size_t trials, double share) {
  const auto all = static_cast<double>(trials);
  for (auto least = static_cast<std::size_t>(share * all) + 1; least <= trials; least++) {
    const auto count = static_cast<double>(least);
    if (boost::math::ibeta(count, all - count + 1, share, MathPolicy()) <= (1 - kIntervalConfidence) / 2) return least;
  }
  return std::nullopt;
}

}  // namespace conclave

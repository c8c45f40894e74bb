// Estimates from independent runs, each with its 95% confidence interval.
//
// The method depends on the metric, and never on its values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace conclave {

inline constexpr double kIntervalConfidence = 0.95;
inline constexpr double kNormalQuantile = 1.959963984540054;  ///< the 97.5% quantile

struct ConfidenceInterval {
  double low = 0;
  double high = 0;
};

struct PointEstimate {
  std::size_t values = 0;
  double mean = 0;                               ///< the mean, median, percentile or correlation coefficient
  std::optional<double> half_width{};            ///< set if the interval is symmetric
  std::optional<ConfidenceInterval> interval{};  ///< nothing if there are too few values
  std::uint64_t units = 0;                       ///< The units of all runs, for a pooled percentile.
  std::string absence{};                         ///< Why `values` is 0, if the runs do have the metric.
};

/// The two-sided quantile of Student's t. Requires a degree of freedom, and 0 < confidence < 1.
double student_quantile(std::uint64_t degrees, double confidence);
/// Divides by n - 1, and is exactly 0 if a list is constant. Requires lists of equal length, with two values or more.
double sample_covariance(std::span<const double> first, std::span<const double> second);
/// Wilson's score interval for a share of `trials`, at a quantile of the normal distribution.
ConfidenceInterval wilson_interval(double share, double trials, double quantile);

/// The mean, with Student's t interval.
PointEstimate mean_estimate(const std::vector<double>& values);
/// The mean, with Student's t interval cut off at 0 and at `whole` if all values lie between these.
PointEstimate bounded_mean_estimate(const std::vector<double>& values, double whole);
/// The mean of values that can only be 0 or `whole`, with Wilson's score interval.
PointEstimate share_estimate(const std::vector<double>& values, double whole);
/// The mean of paired differences between shares that are 0 or `whole`, with the interval of Agresti and Min, which
/// adds half a pair to each of the four combinations.
PointEstimate share_difference_estimate(const std::vector<double>& differences, double whole);
/// The median. Its interval lies between two of the values, and needs 6 of them.
PointEstimate median_estimate(std::vector<double> values);
/// Spearman's coefficient, with an interval by Fisher's transformation. It has no values if either list is constant.
/// Requires lists of equal length.
PointEstimate rank_correlation(const std::vector<double>& first, const std::vector<double>& second);

/// The fewest successes that show a probability above `share`, by the exact binomial test at 2.5%. Nothing if not even
/// all trials would.
std::optional<std::size_t> convincing_successes(std::size_t trials, double share);

}  // namespace conclave

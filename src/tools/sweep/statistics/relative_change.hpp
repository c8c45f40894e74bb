// The change of a metric against a baseline, (value - baseline) / |baseline|, with its 95% confidence interval. The
// lists that these functions take have equal lengths, and values at the same position are of the same seed.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "tools/sweep/statistics/intervals.hpp"

namespace conclave {

/// Why a change can have no value. It could then have any size.
inline constexpr std::string_view kBaselineMayBeZero = "the baseline is 0, or its interval includes 0";

PointEstimate change_without_baseline();

/// The change of the mean, with Fieller's interval.
PointEstimate mean_change(const std::vector<double>& values, const std::vector<double>& baseline);
/// The median of the changes of the pairs, with the interval of median_estimate().
PointEstimate median_change(const std::vector<double>& values, const std::vector<double>& baseline);
/// The change of the share of the values that are not 0, with the interval of Bonett and Price.
PointEstimate share_change(const std::vector<double>& values, const std::vector<double>& baseline);

/// An estimate, and the values or resamples whose spread shows its error.
struct SpreadEstimate {
  double value = 0;
  std::span<const double> spread;
};

/// Fieller's interval holds each ratio r for which the interval of `own - r * baseline` includes 0. `reach` is half
/// an interval, in standard deviations of the spread. A single pair gives no interval.
PointEstimate fieller_change(std::size_t pairs, SpreadEstimate own, SpreadEstimate baseline, double reach);

}  // namespace conclave

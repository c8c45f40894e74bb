#include "tools/regression/figure_noise.hpp"

#include <algorithm>
#include <boost/math/distributions/chi_squared.hpp>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <numeric>
#include <vector>

#include "core/assert.hpp"
#include "simulator/run/math_policy.hpp"

namespace conclave {

namespace {

/// Whatever the probability of an event, less than 2% of all tests record none and then see it in this many runs.
constexpr std::ptrdiff_t kOutliersLeast = 4;

/// The upper 95% confidence limit of a standard deviation, as a multiple of the measured one. Requires 2 runs.
double deviation_limit_factor(double runs) {
  constexpr double kRisk = 0.05;
  constexpr double kFreedomMost = 1e6;  // the factor is 1.001 there, and the quantile takes ever longer to compute
  const double freedom = std::min(runs - 1, kFreedomMost);
  const boost::math::chi_squared_distribution<double, MathPolicy> distribution(freedom);
  return std::sqrt(freedom / boost::math::quantile(distribution, kRisk));
}

double mean_of_values(std::span<const double> values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

/// Requires 2 values.
FigureNoise::Spread spread_of_values(std::span<const double> values) {
  const double mean = mean_of_values(values);
  double squares = 0;
  for (const double value : values) squares += (value - mean) * (value - mean);
  return {std::sqrt(squares / static_cast<double>(values.size() - 1)), values.size()};
}

}  // namespace

FigureNoise::FigureNoise(Spread before, Spread after, std::size_t figures, bool is_extreme)
    : before_(before.runs > 1 ? before : after),
      after_(after.runs > 1 ? after : before),
      figures_(figures),
      is_extreme_(is_extreme) {
  CONCLAVE_ASSERT(figures > 0);
}

void FigureNoise::count_outliers(std::span<const double> worsenings) {
  const auto runs = static_cast<double>(before_.runs);
  const double recorded_most = before_.deviation * (runs - 1) / std::sqrt(runs);  // Samuelson's inequality
  if (std::ranges::count_if(worsenings, [&](double each) { return each > recorded_most; }) >= kOutliersLeast)
    after_.deviation = std::min(after_.deviation, before_.deviation);
}

void FigureNoise::compare_pairs(std::span<const double> before, std::span<const double> after,
                                bool is_mostly_unaffected) {
  CONCLAVE_ASSERT(before.size() == after.size() && before.size() >= 2);

  std::vector<double> differences;
  std::vector<double> shares;  // each difference as a share of its pair, so that one extreme run hides no other
  for (std::size_t i = 0; i < before.size(); i++) {
    differences.push_back(after[i] - before[i]);
    if (before[i] != after[i])
      shares.push_back(differences.back() / (std::abs(after[i]) + std::abs(before[i])));
    else if (!is_mostly_unaffected)
      shares.push_back(0);
  }

  differences_ = spread_of_values(differences);
  const double change = mean_of_values(differences);
  if (is_mostly_unaffected) {
    after_.deviation = std::min(after_.deviation, before_.deviation);
    const auto follows_mean = [&](double share) { return share * change > 0; };
    rests_on_few_pairs_ = std::ranges::count_if(shares, follows_mean) < kOutliersLeast;
  }

  if (shares.size() < 2) return;
  const double mean = mean_of_values(shares);
  double share_bound = paired_bound(spread_of_values(shares));
  if (is_mostly_unaffected) share_bound /= widening(static_cast<double>(shares.size()));  // no run changed by chance
  // Without significance, the ratio of the two means is itself noise and cannot convert the bound.
  if (mean * change > 0 && share_bound < std::abs(mean)) relative_bound_ = share_bound * change / mean;
}

double FigureNoise::bound() const {
  const double absolute = differences_ ? std::min(welch_bound(), paired_bound(*differences_)) : welch_bound();
  return std::min(absolute, relative_bound_.value_or(absolute));
}

double FigureNoise::widening(double runs) const {
  return is_extreme_ ? deviation_limit_factor(runs) : 1;
}

double FigureNoise::paired_bound(Spread differences) const {
  const auto pairs = static_cast<double>(differences.runs);
  return widening(pairs) * critical_value(pairs - 1) * differences.deviation / std::sqrt(pairs);
}

double FigureNoise::critical_value(double freedom) const {
  constexpr double kFalseAlarms = 0.01;
  const boost::math::students_t_distribution<double, MathPolicy> distribution(freedom);
  return boost::math::quantile(distribution, 1 - kFalseAlarms / static_cast<double>(figures_));
}

double FigureNoise::welch_bound() const {
  const auto runs_before = static_cast<double>(before_.runs), runs_after = static_cast<double>(after_.runs);
  const double error_before = before_.deviation / std::sqrt(runs_before);
  const double error_after = after_.deviation / std::sqrt(runs_after);
  // With std::hypot, the wheel would need glibc 2.35.
  const double error = std::sqrt(error_before * error_before + error_after * error_after);
  if (before_.runs < 2 || error == 0) return 0;

  const double share = (error_before / error) * (error_before / error);
  const double freedom = 1 / (share * share / (runs_before - 1) + (1 - share) * (1 - share) / (runs_after - 1));
  return widening(std::min(runs_before, runs_after)) * error * critical_value(freedom);
}

std::optional<std::uint64_t> FigureNoise::seeds_for(double wanted) const {
  for (std::uint64_t seeds = 2; seeds <= kSeedsMax; seeds += seeds < 100 ? 1 : 10) {
    FigureNoise larger({before_.deviation, seeds}, {after_.deviation, seeds}, figures_, is_extreme_);
    if (differences_) larger.differences_ = Spread{differences_->deviation, seeds};
    if (larger.bound() <= wanted) return seeds;
  }
  return std::nullopt;
}

}  // namespace conclave

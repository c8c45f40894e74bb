#include "regression/figure_noise.hpp"

#include <algorithm>
#include <boost/math/distributions/chi_squared.hpp>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <numeric>
#include <vector>

#include "core/assert.hpp"
#include "core/math_policy.hpp"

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

void FigureNoise::compare_pairs(std::span<const double> before, std::span<const double> after) {
  CONCLAVE_ASSERT(before.size() == after.size());
  after_.deviation = std::min(after_.deviation, before_.deviation);
  std::vector<double> shares;  // each difference as a share of its pair, so that one extreme run hides no other
  double change = 0;
  for (std::size_t i = 0; i < before.size(); i++) {
    if (before[i] == after[i]) continue;
    shares.push_back((after[i] - before[i]) / (std::abs(after[i]) + std::abs(before[i])));
    change += (after[i] - before[i]) / static_cast<double>(before.size());
  }
  const auto follows_mean = [&](double share) { return share * change > 0; };
  rests_on_few_pairs_ = std::ranges::count_if(shares, follows_mean) < kOutliersLeast;
  if (shares.size() < 2) return;
  const auto pairs = static_cast<double>(shares.size());
  const double mean = std::accumulate(shares.begin(), shares.end(), 0.0) / pairs;
  double squares = 0;
  for (const double share : shares) squares += (share - mean) * (share - mean);
  if (mean * change > 0)
    paired_bound_ = critical_value(pairs - 1) * std::sqrt(squares / (pairs - 1) / pairs) * change / mean;
}

double FigureNoise::bound() const {
  return paired_bound_ ? std::min(*paired_bound_, welch_bound()) : welch_bound();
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
  const double widening = is_extreme_ ? deviation_limit_factor(std::min(runs_before, runs_after)) : 1;
  return widening * error * critical_value(freedom);
}

std::optional<std::uint64_t> FigureNoise::seeds_for(double wanted) const {
  for (std::uint64_t seeds = 2; seeds <= kSeedsMax; seeds += seeds < 100 ? 1 : 10)
    if (FigureNoise({before_.deviation, seeds}, {after_.deviation, seeds}, figures_, is_extreme_).bound() <= wanted)
      return seeds;
  return std::nullopt;
}

}  // namespace conclave

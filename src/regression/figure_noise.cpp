#include "regression/figure_noise.hpp"

#include <algorithm>
#include <boost/math/distributions/chi_squared.hpp>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// The upper 95% confidence limit of a standard deviation, as a multiple of the measured one. Requires 2 runs.
double deviation_limit_factor(double runs) {
  constexpr double kRisk = 0.05;
  constexpr double kFreedomMost = 1e6;  // the factor is 1.001 there, and the quantile takes ever longer to compute
  const double freedom = std::min(runs - 1, kFreedomMost);
  return std::sqrt(freedom / boost::math::quantile(boost::math::chi_squared(freedom), kRisk));
}

}  // namespace

FigureNoise::FigureNoise(Spread before, Spread after, std::size_t figures, bool is_extreme)
    : before_(before.runs > 1 ? before : after),
      after_(after.runs > 1 ? after : before),
      figures_(figures),
      is_extreme_(is_extreme) {
  CONCLAVE_ASSERT(figures > 0);
}

double FigureNoise::bound() const {
  constexpr double kFalseAlarms = 0.01;
  const auto runs_before = static_cast<double>(before_.runs), runs_after = static_cast<double>(after_.runs);
  const double error_before = before_.deviation / std::sqrt(runs_before);
  const double error_after = after_.deviation / std::sqrt(runs_after);
  // With std::hypot, the wheel would need glibc 2.35.
  const double error = std::sqrt(error_before * error_before + error_after * error_after);
  if (before_.runs < 2 || error == 0) return 0;
  const double share = (error_before / error) * (error_before / error);
  const double freedom = 1 / (share * share / (runs_before - 1) + (1 - share) * (1 - share) / (runs_after - 1));
  const double widening = is_extreme_ ? deviation_limit_factor(std::min(runs_before, runs_after)) : 1;
  return widening * error *
         boost::math::quantile(boost::math::students_t(freedom), 1 - kFalseAlarms / static_cast<double>(figures_));
}

std::uint64_t FigureNoise::seeds_for(double wanted) const {
  CONCLAVE_ASSERT(wanted > 0);
  constexpr std::uint64_t kSeedsMax = 1'000'000'000'000;
  std::uint64_t seeds = 2;
  for (std::uint64_t step = 1; seeds < kSeedsMax; seeds += step) {
    if (FigureNoise({before_.deviation, seeds}, {after_.deviation, seeds}, figures_, is_extreme_).bound() <= wanted)
      break;
    if (seeds == 100 * step) step *= 10;
  }
  return seeds;
}

}  // namespace conclave

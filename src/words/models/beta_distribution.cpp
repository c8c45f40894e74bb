#include "words/models/beta_distribution.hpp"

#include <cmath>

#include "core/distribution.hpp"

namespace conclave {
namespace {

/// The continued fraction needs a few times the square root of the larger shape.
constexpr int kFractionTermsMax = 20000;
constexpr double kFractionTolerance = 1e-14;
constexpr double kSmallestDenominator = 1e-300;
constexpr double kSmallestExponent = -690;
constexpr double kHalfLogTwoPi = 0.918938533204672741780;

/// Stirling's series, after Gamma(x + 1) = x Gamma(x) has moved the argument to 16 or more.
double log_of_gamma(double x) {
  double product = 1;
  while (x < 16) {
    product *= x;
    x += 1;
  }
  const double r = 1 / (x * x);
  const double series = (1.0 / 12 - r * (1.0 / 360 - r * (1.0 / 1260 - r * (1.0 / 1680 - r / 1188)))) / x;
  return (x - 0.5) * natural_log(x) - x + kHalfLogTwoPi + series - natural_log(product);
}

/// 1 + d1 / (1 + d2 / (1 + ...)), the incomplete beta function's continued fraction, by Lentz's method.
double beta_fraction(double a, double b, double x) {
  const auto nonzero = [](double value) {
    return std::fabs(value) < kSmallestDenominator ? kSmallestDenominator : value;
  };

  double value = 1;
  double upper = 1;
  double lower = 0;
  const auto extend = [&](double term) {
    lower = 1 / nonzero(1 + term * lower);
    upper = nonzero(1 + term / upper);
    value *= upper * lower;
    return std::fabs(upper * lower - 1);
  };

  for (int i = 0; i < kFractionTermsMax; i++) {
    const double m = i;
    const double odd = extend(-(a + m) * (a + b + m) * x / ((a + 2 * m) * (a + 2 * m + 1)));
    const double even = extend((m + 1) * (b - m - 1) * x / ((a + 2 * m + 1) * (a + 2 * m + 2)));
    if (odd + even < kFractionTolerance) break;
  }
  return value;
}

}  // namespace

BetaDistribution::BetaDistribution(double a, double b)
    : a_(a), b_(b), log_beta_(log_of_gamma(a) + log_of_gamma(b) - log_of_gamma(a + b)) {}

double BetaDistribution::cumulative(double x) const {
  // The fraction converges quickly on the lower side; the upper side follows by symmetry.
  const bool lower_side = x < (a_ + 1) / (a_ + b_ + 2);
  const double exponent = a_ * natural_log(x) + b_ * natural_log(1 - x) - log_beta_;
  if (exponent < kSmallestExponent) return lower_side ? 0 : 1;
  const double factor = exponential_of(exponent);
  return lower_side ? factor / (a_ * beta_fraction(a_, b_, x)) : 1 - factor / (b_ * beta_fraction(b_, a_, 1 - x));
}

}  // namespace conclave

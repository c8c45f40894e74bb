// A measure without a scale counts by its logarithm, which must be the same on every machine.

#include <doctest/doctest.h>

#include <cmath>
#include <numbers>

#include "core/distribution.hpp"
#include "words/auction/rules.hpp"

namespace conclave {
namespace {

/// Returns the logarithm to base 4 in millionths, before rounding. It uses no function of the C library.
double portable_logarithm(Millionths measured) {
  return natural_log(static_cast<double>(measured) / 1e6) / (2 * std::numbers::ln2) * 1e6;
}

}  // namespace

TEST_CASE("auction: the logarithm of a measure is the portable one, also near a tie") {
  Criterion criterion;
  criterion.better = Better::higher;
  criterion.most = kUnbounded;

  int near_ties = 0;
  int differences = 0;
  for (Millionths measured = 1; measured < kMillionthsMax; measured += 1 + measured / 10'000) {
    const double logarithm = portable_logarithm(measured);
    const double rounded = std::floor(logarithm + 0.5);
    if (std::abs(logarithm - rounded) > 0.499) ++near_ties;
    if (normalised_measure(criterion, measured) != static_cast<Millionths>(rounded)) ++differences;
  }

  CHECK(near_ties > 100);
  CHECK(differences == 0);
}

}  // namespace conclave

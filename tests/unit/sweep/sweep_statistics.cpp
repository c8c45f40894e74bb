// The intervals of tables and figures, against a distribution whose mean is known.

#include <doctest/doctest.h>

#include <cmath>

#include "core/random.hpp"
#include "sweep/point_statistics.hpp"

namespace conclave {

TEST_CASE("the intervals of means and of paired differences cover 95%") {
  constexpr int kTrials = 4000;
  const Stream draws(1, "coverage");
  std::uint64_t counter = 0;
  const auto nearly_normal = [&] {
    double sum = -6;
    for (int i = 0; i < 12; i++) sum += std::ldexp(static_cast<double>(draws.at(counter++)), -64);
    return sum;
  };
  const auto covers = [](const PointEstimate& estimate, double truth) {
    return std::abs(estimate.mean - truth) <= estimate.half_width.value_or(0);
  };
  for (const std::uint64_t seeds : {3, 5, 20}) {
    int means = 0, differences = 0;
    for (int trial = 0; trial < kTrials; trial++) {
      MetricSamples samples;
      for (std::uint64_t seed = 0; seed < seeds; seed++) {
        const double common = 100 + 10 * nearly_normal();
        samples.add(0, seed, common);
        if (seed > 0) samples.add(1, seed, common + 2 + nearly_normal());  // pairs are by seed, not by position
      }
      means += covers(samples.at(0), 100);
      differences += covers(samples.difference(1, 0), 2);
    }
    for (const int covered : {means, differences})
      CHECK(std::abs(100.0 * covered / kTrials - 95) < 1.1);  // 3 deviations
  }
}

}  // namespace conclave

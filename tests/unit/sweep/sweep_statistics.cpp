// The intervals of tables and figures, against a distribution whose mean is known.

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "core/random.hpp"
#include "tools/sweep/statistics/limit_search.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"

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

TEST_CASE("the intervals of shares, medians, correlations and limits cover about 95%") {
  constexpr int kTrials = 1000;
  const Stream draws(2, "coverage");
  std::uint64_t counter = 0;
  const auto uniform = [&] { return std::ldexp(static_cast<double>(draws.at(counter++)), -64); };
  const auto covers = [](const PointEstimate& estimate, double truth) {
    return estimate.interval && estimate.interval->low <= truth && truth <= estimate.interval->high;
  };
  SweepPlan plan{.paths = {"load"}};
  for (int load = 0; load <= 100; load++) plan.points.push_back({{{"load", std::to_string(load)}}});
  for (const std::size_t runs : {10, 40}) {
    int shares = 0, differences = 0, medians = 0, correlations = 0, limits = 0;
    plan.repetitions = runs;
    plan.limit = LimitRule{.parameter = "load", .share = runs == 10 ? 0.5 : 0.9};
    for (int trial = 0; trial < kTrials; trial++) {
      const double share = 0.5 + 0.5 * uniform();
      std::vector<double> first, second, passed, gains;
      for (std::size_t run = 0; run < runs; run++) {
        first.push_back(uniform());
        second.push_back(first.back() + uniform());  // Spearman's coefficient is 0.7
        passed.push_back(first.back() < share);
        gains.push_back(passed.back() - (second.back() < 1));
      }
      shares += covers(share_estimate(passed, 1), share);
      differences += covers(share_difference_estimate(gains, 1), share - 0.5);
      medians += covers(median_estimate(second), 1);
      correlations += covers(rank_correlation(first, second), 0.7);
      // Each seed bears a load between 10.5 and 90.5.
      const Limit limit = find_limits(plan, [&](std::size_t load) -> std::size_t {
                            return std::ranges::count_if(
                                first, [&](double draw) { return static_cast<double>(load) < 10.5 + 80 * draw; });
                          }).front();
      const double truth = 10.5 + 80 * (1 - plan.limit->share);
      limits += static_cast<double>(limit.safe.value_or(100)) < truth &&
                truth < static_cast<double>(limit.beyond.value_or(0));
    }
    MESSAGE(runs, " runs: ", shares, " ", differences, " ", medians, " ", correlations, " ", limits);
    for (const int covered : {shares, differences, medians, correlations, limits}) {
      CHECK(covered >= 930);  // 3 deviations
      CHECK(covered <= 995);  // exact intervals are wider than they need be
    }
  }
}

}  // namespace conclave

// The error rates of `test --tolerance 10%`, in simulated tests with rare and skewed effects.

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "core/distribution.hpp"
#include "tools/regression/test_figures.hpp"

using namespace conclave;

namespace {

/// A log-logistic latency, which a rare event multiplies by 30.
struct SimulatedLatency {
  double skew;
  double rare_share;
};
constexpr SimulatedLatency kSimulatedLatencies[] = {{0, 0},   {0.02, 0},    {0.25, 0},   {0.5, 0},    {0, 0.05},
                                                    {0, 0.1}, {0.02, 0.05}, {0.02, 0.1}, {0.02, 0.25}};
/// The slowest of 20 seeds typically takes 30 to 1,000 times as long as the fastest.
constexpr SimulatedLatency kWideLatencies[] = {{0.5, 0}, {1, 0}, {0.25, 0.25}, {0.5, 0.5}};
constexpr double kSimulatedTolerance = 0.1;

struct SimulatedTest {
  SimulatedLatency latency;
  std::uint64_t first_seed;
  std::uint64_t seeds = 20;
  std::uint64_t salt = 0;      ///< changes the random draws
  std::uint64_t worsened = 0;  ///< the first so many seeds
  double factor = 10;
  double unevenness = 0;  ///< each seed's factor differs by up to this much, in either direction
  double added_ns = 0;    ///< to every seed

  TestFigures figures() const {
    std::vector<std::vector<FigureValue>> runs(seeds);
    const std::vector<MainFigure> all = figures_of_work("requests");
    for (std::uint64_t i = 0; i < seeds; i++) {
      const Stream draws = Stream(first_seed + i, "latency").child(salt);
      const auto uniform = [&](std::uint64_t at) { return (static_cast<double>(draws.at(at) >> 12) + 0.5) / 0x1p52; };
      const double usual = 1e7 * std::pow(1 / uniform(0) - 1, latency.skew);
      const double own_factor = i < worsened ? factor + unevenness * (2 * uniform(2) - 1) : 1;
      const double value = usual * (uniform(1) < latency.rare_share ? 30 : 1) * own_factor + added_ns;
      for (const MainFigure& figure : all)
        if (figure.name.ends_with("_ns")) runs[i].push_back({figure, value});
    }
    return summarise_test_figures(runs, first_seed);
  }
};

bool has_simulated_failure(const std::vector<FigureChange>& changes) {
  return std::ranges::any_of(changes, [](const FigureChange& change) { return change.exceeds(kSimulatedTolerance); });
}

double failing_share_of_tests(SimulatedLatency latency, const auto& edit, std::uint64_t seeds = 20) {
  const std::uint64_t trials = 300;
  double failures = 0;
  for (std::uint64_t trial = 0; trial < trials; trial++) {
    SimulatedTest test{latency, 100 * trial, seeds};
    const TestFigures record = test.figures();
    edit(test);
    failures += has_simulated_failure(changed_figures(record, test.figures())) ? 1 : 0;
  }
  return failures / static_cast<double>(trials);
}

}  // namespace

TEST_CASE("regression noise: a tenfold worsening of a quarter of the seeds fails") {
  for (const SimulatedLatency latency : kSimulatedLatencies) {
    INFO(latency.skew, " ", latency.rare_share);
    CHECK(failing_share_of_tests(latency, [](SimulatedTest& test) { test.worsened = 5; }) >= 0.95);
    // Without pairs, the worsening must stand out from the recorded runs.
    if (latency.rare_share == 0 && latency.skew <= 0.25)
      CHECK(failing_share_of_tests(latency, [](SimulatedTest& test) { test.worsened = 5, test.salt = 1; }) >= 0.95);
  }
}

TEST_CASE("regression noise: a steady worsening of three times the tolerance fails, however the seeds differ") {
  std::vector<SimulatedLatency> all(std::begin(kSimulatedLatencies), std::end(kSimulatedLatencies));
  all.insert(all.end(), std::begin(kWideLatencies), std::end(kWideLatencies));
  for (const SimulatedLatency latency : all) {
    INFO(latency.skew, " ", latency.rare_share);
    for (const double unevenness : {0.0, 0.25})
      CHECK(failing_share_of_tests(latency, [&](SimulatedTest& test) {
              test.worsened = test.seeds;
              test.factor = 1 + 3 * kSimulatedTolerance;
              test.unevenness = unevenness;
            }) >= 0.95);
    CHECK(failing_share_of_tests(latency, [](SimulatedTest& test) {
            test.added_ns = 3 * kSimulatedTolerance * test.figures().samples.at("requests.mean_ns").mean;
          }) >= 0.95);
  }
}

TEST_CASE("regression noise: other draws of the same seeds rarely fail, however few or different the seeds are") {
  for (const SimulatedLatency latency : kWideLatencies)
    for (const std::uint64_t seeds : {3, 5, 20}) {
      INFO(latency.skew, " ", latency.rare_share, " ", seeds);
      CHECK(failing_share_of_tests(
                latency, [](SimulatedTest& test) { test.salt = 1; }, seeds) <= 0.05);
    }
}

TEST_CASE("regression noise: pairs lower the noise only if their differences are small") {
  SimulatedTest test{{0.5, 0}, 1};
  const TestFigures record = test.figures();
  test.added_ns = 1e5;
  CHECK(noise_warning(changed_figures(record, test.figures()), kSimulatedTolerance, test.seeds).empty());
  for (test.salt = 1; test.salt <= 50; test.salt++)
    for (const FigureChange& change : changed_figures(record, test.figures()))
      if (change.is_within_noise()) CHECK(change.noise.bound() > kSimulatedTolerance * change.before.value_or(0));
}

TEST_CASE("regression noise: other seeds or random draws rarely fail") {
  for (const SimulatedLatency latency : kSimulatedLatencies) {
    INFO(latency.skew, " ", latency.rare_share);
    CHECK(failing_share_of_tests(latency, [](SimulatedTest& test) { test.first_seed += 20; }) <= 0.05);
    // If the draws decide nothing but the rare event, nothing shows that they have changed.
    if (latency.skew > 0) CHECK(failing_share_of_tests(latency, [](SimulatedTest& test) { test.salt = 1; }) <= 0.05);
  }
}

TEST_CASE("regression noise: a tenfold mean of few seeds fails, at least as a possible regression") {
  for (const SimulatedLatency latency : kSimulatedLatencies)
    for (const std::uint64_t seeds : {2, 3, 5, 10}) {
      const auto changes = changed_figures(SimulatedTest{latency, 1, seeds}.figures(),
                                           SimulatedTest{latency, 50, seeds, 0, 1, 3000}.figures());
      REQUIRE(changes.front().relative() >= 9);
      if (!has_simulated_failure(changes))
        CHECK(possible_regressions(changes, kSimulatedTolerance, seeds, false).starts_with("possible regression"));
    }
}

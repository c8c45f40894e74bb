// Histograms, pooled percentiles and changes in per cent, against exact values and known distributions.

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "core/random.hpp"
#include "core/statistics/percentile.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"
#include "tools/sweep/statistics/relative_change.hpp"

namespace conclave {

namespace {

SampleHistogram histogram_of_latencies(const std::vector<std::int64_t>& latencies) {
  HistogramBuilder builder;
  for (const std::int64_t each : latencies) builder.add(each);
  return std::move(builder).finish();
}

RunValue run_of_latencies(std::vector<std::int64_t> latencies, std::uint64_t percent) {
  const auto histogram = std::make_shared<const SampleHistogram>(histogram_of_latencies(latencies));
  return {static_cast<double>(percentile(latencies, percent)), {percent, 1, histogram}};
}

/// Returns a number between 0 and 1, without the ends.
double open_unit_draw(Random& random) {
  return std::ldexp(static_cast<double>(random.next() >> 12) + 0.5, -52);
}

bool interval_holds(const PointEstimate& estimate, double truth) {
  return estimate.interval && estimate.interval->low <= truth && truth <= estimate.interval->high;
}

}  // namespace

TEST_CASE("a histogram keeps few values exactly, and survives its text") {
  const SampleHistogram histogram = histogram_of_latencies({5027, 5000, 5020, 5000, 5027, 5000});
  CHECK(histogram_text(histogram) == "5000*3 20 7*2");
  CHECK(parse_histogram("5000*3 20 7*2") == histogram);
  for (const char* damaged : {"5 x", "5*", "5*0", "5 -1", "9223372036854775807 1"})
    CHECK(parse_histogram(damaged).empty());
}

TEST_CASE("a summary has a histogram only while they are recorded") {
  const std::vector<Duration> values{Duration(7), Duration(3)};
  {
    const HistogramRecording recording;
    CHECK(DurationSummary(values).histogram == "3 4");
  }
  CHECK(DurationSummary(values).histogram.empty());
}

TEST_CASE("the histograms of long runs are small, and keep the percentiles of a narrow distribution") {
  Random random{Stream(1, "narrow")};
  std::vector<std::int64_t> all;
  std::vector<RunValue> runs;
  for (const std::size_t units : {300, 5'000, 70'000}) {
    std::vector<std::int64_t> latencies(units);
    for (std::int64_t& each : latencies) each = 1'000'000'000 + static_cast<std::int64_t>(random.below(1'000'000));
    all.insert(all.end(), latencies.begin(), latencies.end());
    runs.push_back(run_of_latencies(latencies, 99));
    CHECK(static_cast<double>(runs.back().sample.histogram->size()) < 10 * std::sqrt(static_cast<double>(units)));
  }

  const PointEstimate pooled = pooled_estimate(runs);
  CHECK(pooled.units == all.size());
  CHECK(std::abs(pooled.mean - static_cast<double>(percentile(all, 99))) < 200);  // The standard error is 360.
}

TEST_CASE("a percentile needs five units beyond it") {
  std::vector<RunValue> runs(50, run_of_latencies({1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, 99));
  CHECK(pooled_estimate(runs).mean == 10);
  runs.pop_back();
  CHECK(pooled_estimate(runs).values == 0);
  CHECK(pooled_estimate(runs).absence == "too few units: the runs have 490, and a p99 needs 500");
  CHECK(pooled_estimate({run_of_latencies({1}, 50), run_of_latencies({3, 5, 100}, 50)}).mean == 4);
}

TEST_CASE("the intervals of pooled percentiles cover about 95%, and those of their differences and changes more") {
  constexpr int kTrials = 400;
  const std::function<double(double)> exponential = [](double share) { return -1e7 * std::log(1 - share); };
  const std::function<double(double)> uniform = [](double share) { return 1e7 * (1 + share); };
  struct Study {
    const std::function<double(double)>& quantile;
    std::uint64_t percent;
    std::size_t seeds, units;
    double repeated;  ///< The probability that a unit has the latency of the one before, as in a batch.
  };

  Random random{Stream(1, "pooled coverage")};
  for (const Study& study : {Study{exponential, 99, 40, 25, 0}, Study{exponential, 50, 3, 40, 0},
                             Study{uniform, 90, 5, 40, 0}, Study{exponential, 50, 12, 20, 0.8}}) {
    const double truth = study.quantile(static_cast<double>(study.percent) / 100);
    int estimates = 0, differences = 0, changes = 0;
    for (int trial = 0; trial < kTrials; trial++) {
      // The second design is 20% faster, and half of its units share their random numbers with the first.
      std::vector<RunValue> first, second;
      for (std::size_t seed = 0; seed < study.seeds; seed++) {
        std::vector<std::int64_t> slow, fast;
        double share = open_unit_draw(random);
        for (std::size_t unit = 0; unit < study.units; unit++) {
          if (open_unit_draw(random) > study.repeated) share = open_unit_draw(random);
          slow.push_back(std::llround(study.quantile(share)));
          fast.push_back(std::llround(0.8 * study.quantile(unit % 2 == 0 ? share : open_unit_draw(random))));
        }
        first.push_back(run_of_latencies(slow, study.percent));
        second.push_back(run_of_latencies(fast, study.percent));
      }

      const PointEstimate change = pooled_change(second, first);
      estimates += interval_holds(pooled_estimate(first), truth);
      differences += interval_holds(pooled_difference(second, first), -0.2 * truth);
      changes += !change.interval || interval_holds(change, -0.2);  // Without a value, it excludes nothing.
    }

    // 380 are expected, with a standard deviation of 4.4.
    CAPTURE(study.seeds);
    CHECK(estimates >= 370);
    CHECK(estimates <= 390);

    // The bootstrap overestimates the variance of a difference between percentiles of paired runs.
    for (const int covered : {differences, changes}) {
      CHECK(covered >= 380);
      CHECK(covered < kTrials);
    }
  }
}

TEST_CASE("the intervals of changes of means, medians and verdicts cover about 95%") {
  constexpr int kTrials = 1000;
  Random random{Stream(1, "change coverage")};
  const auto noise = [&] { return open_unit_draw(random) + open_unit_draw(random) + open_unit_draw(random) - 1.5; };

  int means = 0, medians = 0, shares = 0;
  for (int trial = 0; trial < kTrials; trial++) {
    std::vector<double> before, after, passed_before, passed_after;
    for (int seed = 0; seed < 17; seed++) {
      before.push_back(100 + 40 * noise());
      after.push_back(0.82 * before.back() + 10 * noise());
      const double luck = open_unit_draw(random);
      passed_before.push_back(luck < 0.8);
      passed_after.push_back((seed % 2 == 0 ? luck : open_unit_draw(random)) < 0.6);
    }
    means += interval_holds(mean_change(after, before), -0.18);
    medians += interval_holds(median_change(after, before), -0.18);
    shares += interval_holds(share_change(passed_after, passed_before), -0.25);
  }

  for (const int covered : {means, medians, shares}) {
    CHECK(covered >= 930);
    CHECK(covered <= 975);
  }
}

TEST_CASE("a change refers to the size of the baseline, and needs a baseline that is not 0") {
  MetricSamples samples;
  const std::vector<std::vector<double>> points{{-10, -11, -12}, {-5, -5.5, -6}, {0, 1, 5}, {0, 0, 0}};
  for (std::size_t point = 0; point < points.size(); point++)
    for (std::size_t seed = 0; seed < 3; seed++) samples.add(point, seed, points[point][seed]);

  CHECK(samples.change(1, 0).mean == 0.5);
  CHECK(samples.change(3, 0).mean == 1);
  for (const std::size_t baseline : {2, 3}) {
    CHECK(samples.change(0, baseline).values == 0);
    CHECK(samples.change(0, baseline).absence == kBaselineMayBeZero);
  }
}

}  // namespace conclave

// A percentile of all units of several runs. The mean of the runs' own percentiles is biased, however many runs there
// are. The units of a run depend on each other, so intervals come from resampling whole runs: a cluster bootstrap.
//
// Each run stores a histogram, which is exact up to 256 different latencies, and otherwise finer than the run's
// sampling error. Those of `metrics.latency_ns` and `metrics.disk` have buckets of 3.2%.
//
// On known distributions, 94% to 96% of the intervals hold the truth. Those of differences and changes are
// conservative, at 98% or more (`build/tests/conclave_unit -tc='*pooled percentiles cover*' -s`).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/run/trials/run_histograms.hpp"
#include "tools/sweep/statistics/intervals.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

/// Why a pooled percentile can have no value.
inline constexpr std::string_view kTooFewUnits =
    "too few units: a percentile needs 5 beyond it, so a p99 needs 500 in all runs of a point";

/// The value of a metric in one run.
struct RunValue {
  double value = 0;
  PercentileSample sample{};
};

/// Returns nothing if the run lacks the metric.
std::optional<RunValue> run_value(const RunRecord& run, const std::string& metric);

/// Whether there are runs, and all have the histogram of the same percentile. The functions below require it.
bool can_pool(const std::vector<RunValue>& runs);

/// The percentile in the metric's unit, with Student's t interval on the bootstrap's standard error. The result depends
/// only on the runs and their order.
PointEstimate pooled_estimate(const std::vector<RunValue>& runs, double confidence = kIntervalConfidence);
/// The difference of two percentiles. Runs at the same position are a pair, and are resampled together.
PointEstimate pooled_difference(const std::vector<RunValue>& runs, const std::vector<RunValue>& baseline);
/// That difference as a share of the baseline; see fieller_change().
PointEstimate pooled_change(const std::vector<RunValue>& runs, const std::vector<RunValue>& baseline);

}  // namespace conclave

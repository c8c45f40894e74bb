#include "tools/sweep/statistics/pooled_percentile.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "core/assert.hpp"
#include "core/random.hpp"
#include "core/statistics/percentile.hpp"
#include "tools/sweep/statistics/relative_change.hpp"

namespace conclave {

namespace {

// analysis/conclave_results.py repeats this estimate, with the same constants and draws.
constexpr std::size_t kResamples = 500;
constexpr std::uint64_t kResamplingStep = 0x9e3779b97f4a7c15U;
/// With fewer units beyond a percentile, it is little more than the maximum, and its interval misses too often.
constexpr std::uint64_t kUnitsBeyondLeast = 5;

/// The units of several runs in ascending order, for percentiles in which each run counts any number of times.
class PooledUnits {
 public:
  explicit PooledUnits(const std::vector<RunValue>& runs)
      : percent_(runs.front().sample.percent), units_(runs.size()), before_start_(runs.size()) {
    for (std::size_t run = 0; run < runs.size(); run++)
      for (const auto& [value_ns, count] : *runs[run].sample.histogram) {
        entries_.push_back({value_ns, count, run});
        units_[run] += count;
      }
    std::ranges::sort(entries_, {}, &Entry::value_ns);

    const std::uint64_t rank = nearest_rank(std::accumulate(units_.begin(), units_.end(), std::uint64_t{0}), percent_);
    for (std::uint64_t seen = 0; seen + entries_[start_].count <= rank; start_++) {
      seen += entries_[start_].count;
      before_start_[entries_[start_].run] += entries_[start_].count;
    }
  }

  /// Follows the definition of percentile(). Requires a weight for each run, and one that is not 0.
  double percentile_ns(const std::vector<std::uint64_t>& weights) const {
    const std::uint64_t units = std::inner_product(units_.begin(), units_.end(), weights.begin(), std::uint64_t{0});
    const std::int64_t lower = value_of_rank(weights, nearest_rank(units, percent_));
    const std::int64_t upper = percent_ == 50 ? value_of_rank(weights, units / 2) : lower;
    return static_cast<double>(std::midpoint(lower, upper));
  }

 private:
  struct Entry {
    std::int64_t value_ns;
    std::uint64_t count;
    std::size_t run;
  };

  /// The percentile of a resample is near that of the sample, so the search starts there.
  std::int64_t value_of_rank(const std::vector<std::uint64_t>& weights, std::uint64_t rank) const {
    const auto weighted = [&](std::size_t position) {
      return weights[entries_[position].run] * entries_[position].count;
    };
    std::uint64_t before = std::inner_product(weights.begin(), weights.end(), before_start_.begin(), std::uint64_t{0});
    std::size_t position = start_;
    while (before > rank) before -= weighted(--position);
    while (before + weighted(position) <= rank) before += weighted(position++);
    return entries_[position].value_ns;
  }

  std::uint64_t percent_;
  std::vector<Entry> entries_;
  std::vector<std::uint64_t> units_;         ///< The units of each run.
  std::size_t start_ = 0;                    ///< The entry that holds the percentile if each run counts once.
  std::vector<std::uint64_t> before_start_;  ///< The units of each run in the entries before that.
};

struct ResampledPercentile {
  PointEstimate estimate;         ///< It has no interval yet.
  std::vector<double> resamples;  ///< A single run has none.
  std::uint64_t degrees = 0;      ///< The degrees of freedom of their variance.
};

/// How often each run is in one resample.
std::vector<std::uint64_t> resampling_weights(std::size_t runs, std::size_t resample) {
  std::vector<std::uint64_t> weights(runs);
  for (std::size_t draw = 1; draw <= runs; draw++) weights[mix(kResamplingStep * (resample * runs + draw)) % runs]++;
  return weights;
}

ResampledPercentile resampled_percentile(const std::vector<RunValue>& runs) {
  CONCLAVE_ASSERT(can_pool(runs));
  const PercentileSample& first = runs.front().sample;
  std::uint64_t units = 0;
  for (const RunValue& run : runs)
    for (const HistogramEntry& entry : *run.sample.histogram) units += entry.count;

  // The median of any sample is as likely to be too high as too low, so it needs no least size.
  const std::uint64_t tail_percent = std::min(first.percent, 100 - first.percent), beyond = units * tail_percent / 100;
  ResampledPercentile result{.estimate = {.units = units}, .resamples = {}};
  if (beyond < kUnitsBeyondLeast && first.percent != 50) {
    result.estimate.absence = fmt::format("too few units: the runs have {}, and a p{} needs {}", units, first.percent,
                                          (100 * kUnitsBeyondLeast + tail_percent - 1) / tail_percent);
    return result;
  }

  // The variance rests on the runs, or on the units beyond the percentile if these are fewer.
  result.estimate.values = runs.size();
  result.degrees = std::min<std::uint64_t>(runs.size() - 1, beyond);

  // A value that all runs share is also that of any pool of them, and it is exact even if the histograms are not.
  if (std::ranges::all_of(runs, [&](const RunValue& run) { return run.value == runs.front().value; })) {
    result.estimate.mean = runs.front().value;
    result.resamples.assign(runs.size() > 1 ? kResamples : 0, result.estimate.mean);
    return result;
  }

  const PooledUnits pool(runs);
  result.estimate.mean = pool.percentile_ns(std::vector<std::uint64_t>(runs.size(), 1)) / first.unit_ns;
  for (std::size_t resample = 0; resample < kResamples; resample++)
    result.resamples.push_back(pool.percentile_ns(resampling_weights(runs.size(), resample)) / first.unit_ns);
  return result;
}

/// Half the interval, in standard deviations of the resamples. The bootstrap of n runs has only (n - 1) / n of the
/// variance.
double resampling_reach(std::size_t runs, std::uint64_t degrees, double confidence) {
  if (runs < 2) return 0;
  const auto count = static_cast<double>(runs);
  return student_quantile(degrees, confidence) * std::sqrt(count / (count - 1));
}

/// The reason stands beside the units of the compared point, so it must say whose units it counts.
PointEstimate absence_in_baseline(PointEstimate baseline) {
  baseline.absence.insert(0, "the baseline has ");
  return baseline;
}

PointEstimate with_resampled_interval(ResampledPercentile resampled, double confidence) {
  PointEstimate estimate = std::move(resampled.estimate);
  if (resampled.resamples.empty()) return estimate;

  const double deviation = std::sqrt(sample_covariance(resampled.resamples, resampled.resamples));
  const double half = resampling_reach(estimate.values, resampled.degrees, confidence) * deviation;
  estimate.half_width = half;
  estimate.interval = ConfidenceInterval{estimate.mean - half, estimate.mean + half};
  return estimate;
}

}  // namespace

std::optional<RunValue> run_value(const RunRecord& run, const std::string& metric) {
  const auto found = std::ranges::find(run.metrics, metric, &Metric::name);
  if (found == run.metrics.end()) return std::nullopt;
  return RunValue{found->value, percentile_samples(run.histograms)[metric]};
}

bool can_pool(const std::vector<RunValue>& runs) {
  return !runs.empty() && std::ranges::all_of(runs, [&](const RunValue& run) {
    return run.sample.histogram && run.sample.percent == runs.front().sample.percent;
  });
}

PointEstimate pooled_estimate(const std::vector<RunValue>& runs, double confidence) {
  return with_resampled_interval(resampled_percentile(runs), confidence);
}

PointEstimate pooled_difference(const std::vector<RunValue>& runs, const std::vector<RunValue>& baseline) {
  CONCLAVE_ASSERT(runs.size() == baseline.size());
  ResampledPercentile own = resampled_percentile(runs);
  const ResampledPercentile other = resampled_percentile(baseline);
  if (own.estimate.values == 0) return own.estimate;
  if (other.estimate.values == 0) return absence_in_baseline(other.estimate);

  own.estimate.mean -= other.estimate.mean;
  own.degrees = std::min(own.degrees, other.degrees);
  for (std::size_t i = 0; i < own.resamples.size(); i++) own.resamples[i] -= other.resamples[i];
  return with_resampled_interval(std::move(own), kIntervalConfidence);
}

PointEstimate pooled_change(const std::vector<RunValue>& runs, const std::vector<RunValue>& baseline) {
  CONCLAVE_ASSERT(runs.size() == baseline.size());
  const ResampledPercentile own = resampled_percentile(runs), other = resampled_percentile(baseline);
  if (own.estimate.values == 0) return own.estimate;
  if (other.estimate.values == 0) return absence_in_baseline(other.estimate);

  const double reach = resampling_reach(runs.size(), std::min(own.degrees, other.degrees), kIntervalConfidence);
  return fieller_change(runs.size(), {own.estimate.mean, own.resamples}, {other.estimate.mean, other.resamples}, reach);
}

}  // namespace conclave

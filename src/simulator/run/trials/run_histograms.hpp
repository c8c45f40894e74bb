// The histograms behind those numbers of a run that are percentiles, so that the units of many runs can be pooled.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/statistics/sample_histogram.hpp"

namespace conclave {

/// The units of which a run's number is a percentile.
struct PercentileSample {
  std::uint64_t percent = 0;
  double unit_ns = 1;                                  ///< the size of the number's unit
  std::shared_ptr<const SampleHistogram> histogram{};  ///< It is null for any other number, and never empty.
};

class RunHistograms {
 public:
  /// Keeps the histogram behind `path` under `name`. Does nothing unless the path is a percentile of a summary that has
  /// one (see HistogramRecording), or of a list of times, as in `p99(outcome.consensus.rounds[].latency_ns)`.
  void add(const std::string& name, const nlohmann::json& results, const std::string& path, double unit_ns = 1);
  /// JSON that has the texts of the `histograms`, and under `percentiles` each name with [percent, unit_ns, position of
  /// its histogram]. It is empty if nothing was kept.
  std::string text() const;

 private:
  std::map<std::string, std::size_t> positions_;  ///< Several percentiles share a histogram. The key is its text.
  std::map<std::string, std::tuple<std::uint64_t, double, std::size_t>> percentiles_;
};

/// Reads RunHistograms::text(). The key is the number's name.
std::map<std::string, PercentileSample> percentile_samples(const std::string& text);

/// Whether the path, or arithmetic on paths, takes a percentile of latencies within a run.
bool takes_latency_percentile(std::string_view path);

}  // namespace conclave

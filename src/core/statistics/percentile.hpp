// The one definition of percentiles, and the summary of durations that results give.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// The position, among `count` ascending values, of the first that covers this percentage. Requires count > 0.
constexpr std::size_t nearest_rank(std::uint64_t count, std::uint64_t percent) {
  return std::max<std::uint64_t>((count * percent + 99) / 100, 1) - 1;
}

/// Returns the value of the nearest rank, and reorders the values. The 50th percentile is the median: for an even
/// number of values it is the mean of the middle two, rounded down for integers. Requires a value and percent <= 100.
template <class T>
T percentile(std::vector<T>& values, std::uint64_t percent) {
  const auto at = values.begin() + static_cast<std::ptrdiff_t>(nearest_rank(values.size(), percent));
  std::nth_element(values.begin(), at, values.end());
  if (percent != 50 || values.size() % 2 == 1) return *at;
  return *at + (*std::min_element(at + 1, values.end()) - *at) / 2;
}

/// All figures are exact, and zero if there are no values. Means are rounded down.
struct DurationSummary {
  DurationSummary() = default;
  explicit DurationSummary(std::vector<Duration> values);

  std::uint64_t count = 0;
  Duration min{}, mean{}, p50{}, p90{}, p95{}, p99{}, max{};
  std::string histogram;  ///< It is empty unless a HistogramRecording is active.

  /// An object with the members above, in nanoseconds. Without values, all but `count` are null.
  nlohmann::ordered_json value() const;
};

/// Returns an object that has percentiles, with the text of their histogram unless that is empty.
nlohmann::ordered_json with_histogram(nlohmann::ordered_json summary, const std::string& histogram);

}  // namespace conclave

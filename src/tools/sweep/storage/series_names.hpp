// The names under which a sweep stores a series: `NAME[0]`, `NAME[1]` and so on.
//
// `performance.latency_histogram` counts the latencies in buckets that are at most 3.2% wide. It is stored as
// `NAME[END]`, where END is the end of a bucket in nanoseconds. A series of `steps[].at_s` also stores `finished_by_s`,
// as `NAME.finished_by`.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace conclave {

/// The end of the path of a metric that holds the starts of the steps of a time series.
inline constexpr std::string_view kStepTimesPath = "steps[].at_s";
/// Such a metric also stores `NAME.finished_by`, the end of its last step, for each run whose work has all ended.
inline constexpr std::string_view kFinishedBySuffix = ".finished_by";

/// Orders names as texts, except that an index in brackets counts as a number.
struct MetricNameOrder {
  bool operator()(std::string_view a, std::string_view b) const {
    constexpr std::string_view kDigits = "0123456789";
    const auto common = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
    if (!a.substr(0, a.substr(0, common).find_last_not_of(kDigits) + 1).ends_with('[')) return a < b;
    const std::size_t end_a = a.find_first_not_of(kDigits, common), end_b = b.find_first_not_of(kDigits, common);
    return end_a != end_b ? end_a < end_b : a < b;
  }
};

}  // namespace conclave

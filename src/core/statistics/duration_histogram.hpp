// A histogram of durations, with 32 buckets for each power of two.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/time.hpp"

namespace conclave {

/// The minimum, maximum and mean are exact. kWithin bounds the error of the quantiles.
class DurationHistogram {
 public:
  /// How far a quantile may be above the true one.
  static constexpr std::string_view kWithin = "3.2 %";

  void add(Duration value) {
    add(1, [value](std::size_t) { return value; });
  }
  /// Adds `count` values, and keeps the sums in registers meanwhile. It calls `nth` once for each position, in order.
  template <class Nth>
  [[gnu::always_inline]] void add(std::size_t count, const Nth& nth) {
    std::uint64_t sum = sum_, least = least_, most = most_;
    for (std::size_t i = 0; i < count; i++) {
      const auto ns = static_cast<std::uint64_t>(nth(i).count());
      buckets_[bucket(ns)]++;
      sum += ns;
      least = std::min(least, ns);
      most = std::max(most, ns);
    }

    count_ += count;
    sum_ = sum;
    least_ = least;
    most_ = most;
  }
  void merge(const DurationHistogram& other);
  std::uint64_t count() const { return count_; }
  Duration least() const { return Duration(static_cast<std::int64_t>(count_ == 0 ? 0 : least_)); }
  Duration most() const { return Duration(static_cast<std::int64_t>(most_)); }
  Duration mean() const { return Duration(static_cast<std::int64_t>(count_ == 0 ? 0 : sum_ / count_)); }
  /// Upper end of the bucket that holds the quantile, but never beyond the maximum. Requires 0 < percent <= 100.
  Duration percentile(std::uint32_t percent) const;
  /// The histogram_text() of the values that percentile() can return, if a HistogramRecording is active.
  std::string recorded_text() const;

 private:
  static constexpr int kSubBits = 5;
  static constexpr std::size_t bucket(std::uint64_t ns) {
    // the smallest values have the exponent 0
    const int exponent = (63 ^ std::countl_zero(ns | 1u << kSubBits)) - kSubBits;
    return (static_cast<std::size_t>(exponent) << kSubBits) + (ns >> exponent);
  }
  static std::uint64_t upper_end(std::size_t bucket);

  std::array<std::uint64_t, (64 - kSubBits + 1) << kSubBits> buckets_{};
  std::uint64_t count_ = 0;
  std::uint64_t sum_ = 0;
  std::uint64_t least_ = ~std::uint64_t{0};
  std::uint64_t most_ = 0;
};

}  // namespace conclave

// Counts events over time, in intervals of equal length. The length doubles as a run gets longer, which bounds the
// number of intervals.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// Keeps separate counts for `kKinds` kinds of events.
template <std::size_t kKinds>
class Rates {
 public:
  void add(std::size_t kind, Time at, std::uint64_t count = 1) {
    auto interval = static_cast<std::size_t>((at - kStartOfRun) / length_);
    while (interval >= kIntervalsMax) {
      double_length();
      interval /= 2;
    }
    if (interval >= counts_.size()) counts_.resize(interval + 1);
    counts_[interval][kind] += count;
  }

  Duration length() const { return length_; }
  std::size_t size() const { return counts_.size(); }
  std::uint64_t count(std::size_t kind, std::size_t interval) const { return counts_[interval][kind]; }

  /// Returns the rate per second in each interval. The run ended at `end`, so the last interval may be shorter.
  nlohmann::ordered_json per_second(std::size_t kind, Time end) const {
    auto rates = nlohmann::ordered_json::array();
    for (std::size_t i = 0; i < size(); i++) {
      const Duration rest = end - kStartOfRun - static_cast<std::int64_t>(i) * length_;
      const Duration length = i + 1 == size() && rest > Duration::zero() ? std::min(rest, length_) : length_;
      rates.push_back(static_cast<double>(count(kind, i)) / seconds(length));
    }
    return rates;
  }

 private:
  static constexpr std::size_t kIntervalsMax = 64;

  void double_length() {
    length_ *= 2;
    for (std::size_t i = 0; i < counts_.size(); i++) {
      const std::array<std::uint64_t, kKinds> moved = std::exchange(counts_[i], {});
      for (std::size_t kind = 0; kind < kKinds; kind++) counts_[i / 2][kind] += moved[kind];
    }
    counts_.resize((counts_.size() + 1) / 2);
  }

  Duration length_ = std::chrono::milliseconds(1);
  std::vector<std::array<std::uint64_t, kKinds>> counts_;
};

}  // namespace conclave

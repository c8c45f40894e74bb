// The load of a link over a run, in a fixed number of slices of time. Their length doubles whenever the run outgrows
// them.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>

#include "core/time.hpp"

namespace conclave {

/// Loads are measured in slices of at least this length.
inline constexpr Duration kLoadSlice = std::chrono::milliseconds(10);
inline constexpr std::size_t kLoadSlices = 64;

/// The length of the slices in a run that has reached this time.
inline Duration load_slice_at(Time time) {
  Duration length = kLoadSlice;
  while (time.time_since_epoch() >= length * std::int64_t{kLoadSlices}) length *= 2;
  return length;
}

template <class Amount>
class LoadSlices {
 public:
  Duration length() const { return length_; }
  const std::array<Amount, kLoadSlices>& amounts() const { return amounts_; }

  void add(Time time, Amount amount) {
    if (time.time_since_epoch() >= length_ * std::int64_t{kLoadSlices}) stretch_to(load_slice_at(time));
    amounts_[static_cast<std::size_t>(time.time_since_epoch() / length_)] += amount;
  }

  /// Joins pairs of slices until they have at least this length.
  void stretch_to(Duration length) {
    for (; length_ < length; length_ *= 2) {
      for (std::size_t i = 0; i < kLoadSlices / 2; i++) amounts_[i] = amounts_[2 * i] + amounts_[2 * i + 1];
      std::fill(amounts_.begin() + kLoadSlices / 2, amounts_.end(), Amount{});
    }
  }

  /// The amount of the busiest slice, as a share of what `capacity_per_second` allows in a slice.
  double peak(double capacity_per_second) const {
    return static_cast<double>(std::ranges::max(amounts_)) / (capacity_per_second * seconds(length_));
  }

 private:
  std::array<Amount, kLoadSlices> amounts_{};
  Duration length_ = kLoadSlice;
};

}  // namespace conclave

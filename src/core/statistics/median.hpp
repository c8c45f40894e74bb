// The median. For an even number of values, it is the mean of the middle two.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

namespace conclave {

/// Requires at least one value. For integers and durations, the mean is rounded down.
template <class T>
T median(std::vector<T> values) {
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::nth_element(values.begin(), middle, values.end());
  if (values.size() % 2 == 1) return *middle;
  const T below = *std::max_element(values.begin(), middle);
  return below + (*middle - below) / 2;
}

}  // namespace conclave

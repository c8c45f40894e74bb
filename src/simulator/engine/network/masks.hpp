// A bit mask for each of many numbers, where consecutive numbers mostly have the same mask. Its memory grows with the
// ranges that were added, not with the numbers.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace conclave {

class Masks {
 public:
  /// Sets these bits of the numbers [first, end).
  void add(std::uint32_t first, std::uint32_t end, std::uint32_t bits) {
    if (first >= end) return;
    const std::size_t from = split(first), until = split(end);
    for (std::size_t i = from; i < until; i++) steps_[i].mask |= bits;
  }

  bool empty() const { return steps_.empty(); }
  std::uint32_t of(std::uint32_t number) const {
    const auto after = std::upper_bound(steps_.begin(), steps_.end(), number,
                                        [](std::uint32_t wanted, const Step& step) { return wanted < step.first; });
    return after == steps_.begin() ? 0 : std::prev(after)->mask;
  }

 private:
  struct Step {
    std::uint32_t first;
    std::uint32_t mask;  ///< the mask of all numbers from `first` to the next step
  };

  /// Returns the position of the step that begins at this number, and inserts that step if there is none.
  std::size_t split(std::uint32_t at) {
    const auto step = std::lower_bound(steps_.begin(), steps_.end(), at,
                                       [](const Step& each, std::uint32_t wanted) { return each.first < wanted; });
    const auto position = static_cast<std::size_t>(step - steps_.begin());
    if (step == steps_.end() || step->first != at)
      steps_.insert(step, {at, position > 0 ? steps_[position - 1].mask : 0});
    return position;
  }

  std::vector<Step> steps_;  ///< the steps ascend by `first`
};

}  // namespace conclave

// Finds the link rules that are in force at a time, so that a long schedule of faults costs no more than a short one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "core/options/time_window.hpp"

namespace conclave {

class RulePeriods {
 public:
  RulePeriods() = default;
  /// `in_force` has the window of each rule. The index stays empty unless it spares most of the rules.
  explicit RulePeriods(std::span<const TimeWindow> in_force);

  bool empty() const { return changes_.empty(); }

  /// The rules that are in force at some time from `first` to `last`, in ascending order. The list is valid until this
  /// thread's next call. Requires !empty().
  std::span<const std::uint32_t> during(Time first, Time last) const {
    const std::size_t period = period_at(first);
    const bool is_one_period = period == changes_.size() || last < changes_[period];
    return is_one_period ? rules_[period] : in_periods(period, period_at(last));
  }

 private:
  std::size_t period_at(Time time) const {
    return static_cast<std::size_t>(std::ranges::upper_bound(changes_, time) - changes_.begin());
  }
  const std::vector<std::uint32_t>& in_periods(std::size_t first, std::size_t last) const;

  std::vector<Time> changes_;                      ///< The times at which rules begin and end, in ascending order.
  std::vector<std::vector<std::uint32_t>> rules_;  ///< Entry i lists the rules in force just before `changes_[i]`.
};

}  // namespace conclave

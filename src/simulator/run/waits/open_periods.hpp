// The periods in which some unit of work was open.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "core/options/time_window.hpp"

namespace conclave {

/// It joins the periods that overlap or touch.
class OpenPeriods {
 public:
  /// Takes periods in any order.
  void add(TimeWindow period) {
    if (!periods_.empty() && period.from < periods_.back().from) is_joined_ = false;
    append(period);
  }

  /// Returns the number of separate periods.
  std::size_t count() {
    join();
    return periods_.size();
  }

 private:
  void append(TimeWindow period) {
    if (periods_.empty() || period.from < periods_.back().from || period.from > periods_.back().until) {
      periods_.push_back(period);
    } else {
      periods_.back().until = std::max(periods_.back().until, period.until);
    }
  }

  void join() {
    if (std::exchange(is_joined_, true)) return;
    std::vector<TimeWindow> all = std::exchange(periods_, {});
    std::ranges::sort(all, {}, &TimeWindow::from);
    for (const TimeWindow& period : all) append(period);
  }

  std::vector<TimeWindow> periods_;
  bool is_joined_ = true;  ///< The periods are ascending and separate.
};

}  // namespace conclave

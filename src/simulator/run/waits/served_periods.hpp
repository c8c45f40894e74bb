// The periods from the offer to the completion of each unit of work.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "core/options/time_window.hpp"

namespace conclave {

class ServedPeriods {
 public:
  /// Takes periods in any order, before the first query.
  void add(TimeWindow period) { periods_.push_back(period); }

  /// True if a unit was offered after the beginning of the window, and was completed before its end.
  bool any_within(TimeWindow window) {
    if (!std::exchange(is_prepared_, true)) prepare();
    const auto first = std::ranges::upper_bound(periods_, window.from, {}, &TimeWindow::from);
    return first != periods_.end() && first->until < window.until;
  }

 private:
  /// Sorts the periods, and gives each the earliest end among itself and the later ones.
  void prepare() {
    std::ranges::sort(periods_, {}, &TimeWindow::from);
    Time earliest = kNever;
    for (auto each = periods_.rbegin(); each != periods_.rend(); ++each) {
      earliest = std::min(earliest, each->until);
      each->until = earliest;
    }
  }

  std::vector<TimeWindow> periods_;
  bool is_prepared_ = false;
};

}  // namespace conclave

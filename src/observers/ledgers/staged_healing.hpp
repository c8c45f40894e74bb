// A bound that counts from the end of the temporary faults must not count from one that begins after it was missed.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/options/time_window.hpp"

namespace conclave {

/// The time from which a checker's bounds count. Each temporary fault moves it to its end once that fault has begun.
class StagedHealing {
 public:
  explicit StagedHealing(Time without_faults, std::vector<TimeWindow> faults = {})
      : time_(without_faults), faults_(std::move(faults)) {
    CONCLAVE_ASSERT(std::ranges::is_sorted(faults_, {}, &TimeWindow::from));
  }

  Time time() const { return time_; }
  /// The time once all faults have been applied. Requires that they do not overlap.
  Time last_stage() const { return faults_.empty() ? time_ : std::max(time_, faults_.back().until); }

  /// Applies the faults that have begun by `now`, except those at whose start `has_failed` is true.
  template <class HasFailed>
  void advance(Time now, const HasFailed& has_failed) {
    for (; begun_ < faults_.size() && faults_[begun_].from <= now; begun_++) {
      const TimeWindow& fault = faults_[begun_];
      if (fault.until > time_ && !has_failed(fault.from)) time_ = fault.until;
    }
  }

 private:
  Time time_;
  std::vector<TimeWindow> faults_;
  std::size_t begun_ = 0;
};

}  // namespace conclave

// What observers need to know of a run without `stop_at` (run/judge/decided_end.hpp).
#pragma once

#include "core/time.hpp"

namespace conclave {

/// The time limit of such a run.
inline constexpr Duration kNoStopAt = kLongestDuration;

/// For a checker whose deadlines depend on the work, so that they do not follow from its options.
class OwnDeadlines {
 public:
  /// The latest deadline of the cases that are open now; kStartOfRun if none has one. Called between events.
  virtual Time latest_deadline(Time now) const = 0;

 protected:
  ~OwnDeadlines() = default;
};

}  // namespace conclave

// What observers need to know of a run without `stop_at` (run/judge/decided_end.hpp).
#pragma once

#include "core/time.hpp"

namespace conclave {

/// The time limit of such a run.
inline constexpr Duration kNoStopAt = kLongestDuration;

/// An interface for a checker whose deadlines depend on the work, so that they do not follow from its options.
class OwnDeadlines {
 public:
  /// The latest deadline of the cases that are open now; kStartOfRun if none has one. Called between events.
  virtual Time latest_deadline(Time now) const = 0;
  /// True if the check fails whatever happens after `now`, so that the run need not wait for its work.
  virtual bool has_failed(Time /*now*/) const { return false; }

 protected:
  ~OwnDeadlines() = default;
};

/// An interface for an observer of a protocol in which the effects of a fault can appear after that fault has ended.
class DelayedEffects {
 public:
  /// The time by which the effects of the faults up to `faults_end` will have appeared, as far as the events before
  /// `now` show. It must not grow without limit. Called between events.
  virtual Time effects_due(Time faults_end, Time now) const = 0;

 protected:
  ~DelayedEffects() = default;
};

}  // namespace conclave

// Lets a checker that judges the end of a run limit the time for which it prolongs that run.
#pragma once

#include "core/time.hpp"
#include "core/work/run_end.hpp"

namespace conclave {

class LimitedDemand : public TimeDemand {
 public:
  /// The time after which the awaited events would come too late, if the planned faults are over at `faults_end`.
  /// Called between events, and only while needs_time() is true.
  virtual Time waits_until(Time faults_end, Time stop_at) const = 0;

 protected:
  ~LimitedDemand() = default;
};

/// Returns kStartOfRun if the observer waits for nothing, and kNever if it sets no limit.
inline Time demanded_until(const TimeDemand& demand, Time faults_end, Time stop_at) {
  if (!demand.needs_time(stop_at)) return kStartOfRun;
  const auto* limited = dynamic_cast<const LimitedDemand*>(&demand);
  return limited ? limited->waits_until(faults_end, stop_at) : kNever;
}

}  // namespace conclave

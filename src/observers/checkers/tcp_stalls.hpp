// Under TCP a partition or link outage drops no message: it stalls connections. So the CutTimeline, which counts a cut
// from its first dropped message, does not have it. A checker that excuses cuts derives from this class as well.
#pragma once

#include <algorithm>
#include <optional>

#include "core/checker.hpp"
#include "core/estimate.hpp"
#include "observers/ledgers/cut_timeline.hpp"
#include "observers/ledgers/fault_recorder.hpp"

namespace conclave {

class TcpStalls {
 public:
  explicit TcpStalls(const RunFacts& facts)
      : recorder_(facts.faults), paths_(facts.estimate), everybody_{agent(0), facts.roster.size()} {
    if (facts.faults) facts.faults->keep_schedule();
  }

  /// Returns null without TCP or without cuts.
  const CutSchedule* stalling_cuts() const {
    if (!recorder_ || !recorder_->schedule()) return nullptr;
    if (!is_over_tcp_) is_over_tcp_ = paths_.between(everybody_, everybody_).initial_window > 0;
    return *is_over_tcp_ ? recorder_->schedule() : nullptr;
  }

  /// Returns the time until which the cuts that overlap the window can stall a connection between the two agents, or
  /// kStartOfRun without any. Acknowledgements need the way back, and the timeout doubles, so a stall can last twice as
  /// long as its cut.
  Time stalled_until(AgentId one, AgentId other, TimeWindow during) const {
    Time until = kStartOfRun;
    const CutSchedule* schedule = stalling_cuts();
    if (!schedule) return until;
    for (const auto& cuts : {schedule->cuts(one, other, during), schedule->cuts(other, one, during)}) {
      for (const CutSchedule::Cut& cut : cuts) {
        if (cut.window.until == kNever) return kNever;
        until = std::max(until, cut.window.until + (cut.window.until - cut.window.from));
      }
    }
    return until;
  }

 private:
  const FaultRecorder* recorder_;
  const NetworkEstimate& paths_;
  AgentRange everybody_;
  mutable std::optional<bool> is_over_tcp_;  ///< The estimate of all paths is costly, so only runs with cuts ask it.
};

}  // namespace conclave

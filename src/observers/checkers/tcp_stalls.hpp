// Under TCP a partition or link outage drops no message: it stalls connections. So the CutTimeline, which counts a cut
// from its first dropped message, does not have it. A checker that excuses cuts derives from this class as well.
#pragma once

#include <algorithm>
#include <memory>

#include "core/checker.hpp"
#include "core/estimate.hpp"
#include "observers/ledgers/cut_timeline.hpp"

namespace conclave {

class TcpStalls : public LinkCutsReader {
 public:
  explicit TcpStalls(const RunFacts& facts) : paths_(facts.estimate), everybody_{agent(0), facts.roster.size()} {}

  void set_link_cuts(std::shared_ptr<const LinkCuts> cuts) override {
    const bool over_tcp = paths_.between(everybody_, everybody_).initial_window > 0;
    if (over_tcp) schedule_ = std::dynamic_pointer_cast<const CutSchedule>(cuts);
  }

  /// Returns null without TCP or without cuts.
  const CutSchedule* stalling_cuts() const { return schedule_.get(); }

  /// Returns the time until which the cuts that overlap the window can stall a connection between the two agents, or
  /// kStartOfRun without any. Acknowledgements need the way back, and the timeout doubles, so a stall can last twice as
  /// long as its cut.
  Time stalled_until(AgentId one, AgentId other, TimeWindow during) const {
    Time until = kStartOfRun;
    if (!schedule_) return until;
    for (const auto& cuts : {schedule_->cuts(one, other, during), schedule_->cuts(other, one, during)}) {
      for (const CutSchedule::Cut& cut : cuts) {
        if (cut.window.until == kNever) return kNever;
        until = std::max(until, cut.window.until + (cut.window.until - cut.window.from));
      }
    }
    return until;
  }

 private:
  const NetworkEstimate& paths_;
  AgentRange everybody_;
  std::shared_ptr<const CutSchedule> schedule_;
};

}  // namespace conclave

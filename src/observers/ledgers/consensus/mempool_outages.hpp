// The periods in which a mempool owes no progress, because more than f of its clients are down or excused. A bundle
// then may not get its quorum of receipts, however sound the replicas are.
#pragma once

#include <map>
#include <vector>

#include "core/estimate.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

class MempoolOutages {
 public:
  /// There are no outages.
  MempoolOutages() = default;
  /// Takes the faults that the timeline has seen so far. Borrows its roster.
  MempoolOutages(const NetworkEstimate& estimate, const FaultTimeline& faults);

  /// Returns the deadline of a client's work that was open in this period and is otherwise due at `due`. The bound
  /// starts again after each outage that begins before the deadline. An outage without an end gives kNever.
  Time deadline(AgentId client, TimeWindow open, Time due, Duration within) const;

 private:
  const Roster* roster_ = nullptr;
  /// The ascending outages of each mempool that has any. The key is the first agent of its group.
  std::map<AgentId, std::vector<TimeWindow>> outages_;
};

}  // namespace conclave

// The periods in which a mempool owes no progress, because more than f of its clients are down or excused. A bundle
// then may not get its quorum of receipts, however sound the replicas are.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "core/estimate.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class MempoolOutages {
 public:
  /// There are no outages.
  MempoolOutages() = default;
  /// Takes the faults that the timeline has seen so far. Borrows its roster.
  MempoolOutages(const NetworkEstimate& estimate, const FaultTimeline& faults);

  /// Returns the deadline of a unit that is otherwise due at `due`. The bound starts
  /// again after each outage that begins before the deadline. An outage without an end gives kNever.
  Time deadline(const WorkUnit& unit, Time due, Duration within) const;
  /// True if the unit is open, and its owner's mempool is out at `end`.
  bool holds_up(const WorkUnit& unit, Time end) const;

 private:
  /// The outages of the owner's mempool that end after the unit's offer.
  std::span<const TimeWindow> outages_for(const WorkUnit& unit) const;

  const Roster* roster_ = nullptr;
  /// The ascending outages of each mempool that has any. The key is the first agent of its group.
  std::map<AgentId, std::vector<TimeWindow>> outages_;
};

}  // namespace conclave

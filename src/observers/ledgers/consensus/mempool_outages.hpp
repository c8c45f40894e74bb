// The periods in which a mempool owes no progress, because more than f of its clients are down or excused. A bundle
// then may not get its quorum of receipts, however sound the replicas are. A bundle that has been submitted needs the
// other clients no more, so an outage excuses it only until then.
#pragma once

#include <cstdint>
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
  /// Takes the faults that the timeline has seen so far. Borrows its roster. `requests` lists the clients'
  /// submitted bundles.
  MempoolOutages(const NetworkEstimate& estimate, const FaultTimeline& faults, const WorkAccount::Source& requests,
                 Time end);

  /// Returns the deadline of a unit that is otherwise due at `due`. The bound starts again after each outage that
  /// begins before the deadline, or at the unit's submission during it. Without either, the result is kNever.
  Time deadline(const WorkUnit& unit, Time due, Duration within) const;

 private:
  /// The outages of the owner's mempool that end after the unit's offer.
  std::span<const TimeWindow> outages_for(const WorkUnit& unit) const;
  /// The time at which the transaction's bundle was submitted, or kNever.
  Time submitted_at(const WorkUnit& unit) const;

  const Roster* roster_ = nullptr;
  /// The ascending outages of each mempool that has any. The key is the first agent of its group.
  std::map<AgentId, std::vector<TimeWindow>> outages_;
  /// The times of each client's submissions, if there are outages. A bundle has the number of its last transaction.
  std::map<AgentId, std::map<std::uint64_t, Time>> submissions_;
};

}  // namespace conclave

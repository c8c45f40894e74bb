// Decides whether a mempool with a lasting outage has stopped serving. Its transactions miss no deadline, so the rule
// for stopped service judges them. It sees each mempool alone, because a healthy one would hide the stop. It also sees
// it at the end of its longest wait, because a later crash of the waiting clients loses their transactions.
#pragma once

#include <map>

#include "observe/fault_timeline.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class MempoolStops {
 public:
  /// Borrows the tally and the timeline. `end` is that of the run.
  MempoolStops(const DeadlineTally& tally, const FaultTimeline& faults, Time end)
      : tally_(tally), faults_(faults), end_(end) {}

  /// Takes a transaction whose deadline a lasting outage has removed.
  void add(const WorkUnit& transaction);
  /// Returns the earliest time since which one of these mempools has not served, or kNever.
  Time first_stop(const WorkAccount::Source& transactions) const;

 private:
  AgentId mempool_of(const WorkUnit& transaction) const;

  const DeadlineTally& tally_;
  const FaultTimeline& faults_;
  const Time end_;
  std::map<AgentId, TimeWindow> longest_waits_;  ///< The key is the first client of the mempool.
};

}  // namespace conclave

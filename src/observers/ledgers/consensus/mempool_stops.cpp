#include "observers/ledgers/consensus/mempool_stops.hpp"

#include <algorithm>

namespace conclave {

AgentId MempoolStops::mempool_of(const WorkUnit& transaction) const {
  return transaction.owner == kNobody ? kNobody : faults_.roster().group_of(transaction.owner).agents.first;
}

void MempoolStops::add(const WorkUnit& transaction) {
  const Time lost = std::min(transaction.ended, lost_by_owner(transaction, faults_, end_).value_or(kNever));
  const TimeWindow wait{transaction.offered, lost > end_ ? end_ : lost - Duration(1)};

  TimeWindow& longest = longest_waits_.try_emplace(mempool_of(transaction), wait).first->second;
  if (wait.until - wait.from > longest.until - longest.from) longest = wait;
}

Time MempoolStops::first_stop(const WorkAccount::Source& transactions) const {
  Time first = kNever;
  for (const auto& entry : longest_waits_) {
    // Later completions stay in the list, because they show that the mempool has served again.
    const auto own_transactions = [&](Time at, const WorkAccount::Visit& visit) {
      transactions(end_, [&](const WorkUnit& unit) {
        if (mempool_of(unit) == entry.first && (unit.offered <= at || unit.served())) visit(unit);
      });
    };
    first = std::min(first, tally_.unserved_since(own_transactions, entry.second.until));
  }
  return first;
}

}  // namespace conclave

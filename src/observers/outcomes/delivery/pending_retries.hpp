// Keeps a run going while a sender follows a finite retry schedule. A message is finished work from its first receipt
// on, but its duplicates and its dead letter are results too.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "observers/ledgers/end_demand.hpp"
#include "observers/outcomes/delivery/retry_schedule.hpp"

namespace conclave {

/// No event reports an acknowledgement, so a retransmitted copy is pending until its next attempt is overdue. After a
/// loss, any copy may be pending until its first retransmission is.
class PendingRetries final : public EndDemand {
 public:
  /// Follows the groups whose schedule is finite.
  PendingRetries(const Roster& roster, const std::vector<RetrySchedule>& schedules);

  EventKinds interests() const;
  void observe(const Event& event);

  /// The first call means that the work is over. Only the copies that are pending then are followed further, because
  /// heartbeats would add new ones for ever.
  Time effects_due(Time faults_end, Time now) const override;

 private:
  using Copy = std::pair<AgentId, std::uint64_t>;  ///< the sender and its token

  void forget_overdue(Time now);

  std::vector<std::pair<AgentRange, RetrySchedule>> schedules_;
  std::map<Copy, Time> due_;   ///< the time by which each copy is sent again or given up, unless it is acknowledged
  std::size_t remaining_ = 0;  ///< the size of `due_` when its overdue copies were last removed
  Duration first_wait_{};      ///< the longest among the groups, with its margin
  Time first_retries_due_ = kStartOfRun;  ///< the time by which the last loss has caused a retransmission
  mutable bool is_work_over_ = false;
};

}  // namespace conclave

// The requests that waited for their client's retry. Other requests can complete meanwhile, so TimerCosts sees no
// stall.
//
// A request counts if it was not executed for a whole number of retry periods, and then took about as long as the
// fastest request. It does not count if a cut dropped a message or an agent came back while it was open, because that
// can explain its wait.
#pragma once

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "core/options/time_window.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

class RetriedRequests {
 public:
  /// Borrows the roster and the timeline.
  RetriedRequests(const RunFacts& facts, const FaultTimeline& faults);

  void note_drop(const Event& drop);
  /// Takes a request that has completed, with the period for which it was open and its first execution.
  void add(AgentId client, TimeWindow open, Time executed);
  /// A note if the waits for a retry make up most of the latency of a group of clients.
  std::optional<Advisory> note() const;

 private:
  struct Clients {
    const Group* group = nullptr;
    std::string_view option;
    Duration retry{};
    Duration fastest = Duration::max();
    double latency_ns = 0;                 ///< The sum of the latencies of all their requests.
    std::vector<TimeWindow> candidates{};  ///< The requests that completed soon after a whole number of periods.
  };

  /// The ends of all downtimes, in ascending order.
  std::vector<Time> returns() const;

  const Roster& roster_;
  const FaultTimeline& faults_;
  std::map<AgentId, Clients> clients_;  ///< The key is the first agent of the group.
  Time cut_at_ = kStartOfRun;           ///< The last time at which a partition or link outage dropped a message.
};

}  // namespace conclave

// The tasks that workloads have offered to auctioneers, whether or not an auction was ever opened for them. Request r
// of an auctioneer offers the tasks (r - 1) * lot + 1 to r * lot.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/checker.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

class OfferedTasks {
 public:
  static constexpr EventKinds kInterests{EventKind::requested, EventKind::emitted};

  struct Workload {
    /// The requests by their numbers. A request to a host that is off leaves no event.
    std::map<std::uint64_t, EventPlace> requests;
    std::uint64_t largest_lot = 1;
  };

  /// Borrows the roster and the estimate.
  explicit OfferedTasks(const RunFacts& facts) : roster_(&facts.roster), estimate_(&facts.estimate) {}

  void observe(const Event& event);

  /// The key is the auctioneer. An auctioneer that is embedded in a layer has no workload.
  const std::map<AgentId, Workload>& workloads() const { return workloads_; }
  /// The number of tasks in each request of this auctioneer.
  std::uint64_t lot(AgentId auctioneer) const;
  /// The request that offered the task, if it came from a workload.
  std::optional<EventPlace> request_of(AgentId auctioneer, std::uint64_t task) const;
  /// The requests to this auctioneer until `end`, including those that were due while its host was off.
  std::uint64_t requests(AgentId auctioneer, const FaultTimeline& faults, Time end) const;

 private:
  const Roster* roster_;
  const NetworkEstimate* estimate_;
  std::map<AgentId, Workload> workloads_;
};

}  // namespace conclave

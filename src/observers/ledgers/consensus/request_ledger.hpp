// Follows each request of a truthful client from the moment the workload offers it until it completes.
//
//   offered -----------------------> issued -----------------------> completed
//           waits for a free session        is ordered and answered
//
// In a closed loop, a request counts as offered when it is issued. So does that of an embedded client, such as the one
// in the layer `committed`, unless the client has reported an earlier offer (RequestQueued).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/checker.hpp"
#include "core/offers.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

/// A workload with at most this time between its requests is a closed loop, unless `closed_loop` says otherwise.
inline constexpr Duration kClosedLoopEvery = std::chrono::microseconds(1);

class RequestLedger {
 public:
  /// The events that an observer must pass to observe().
  static constexpr EventKinds kInterests = FaultTimeline::kInterests | EventKinds{EventKind::requested};

  using Name = std::pair<AgentId, std::uint64_t>;  ///< The client and its number for the request.
  struct Entry {
    Name name;
    Time offered;
    std::optional<Time> issued;
    EventPlace event;   ///< The event that issued the request, or else the one that offered it.
    bool lost = false;  ///< Its client was crashed when it was offered, or has restarted without it.
    bool read = false;  ///< It was first issued as a read.
  };
  /// What an event meant for a request.
  struct Change {
    const Entry* offered = nullptr;  ///< The pointer is valid until the next event.
    std::optional<Entry> completed;
  };

  /// Borrows the roster and the estimate.
  explicit RequestLedger(const RunFacts& facts);

  Change observe(const Event& event);

  const FaultTimeline& timeline() const { return timeline_; }
  /// The requests that have not completed.
  const std::map<Name, Entry>& incomplete() const { return incomplete_; }
  /// True if the request cannot complete any more, because it is lost or its client has stopped permanently.
  bool abandoned(const Entry& request) const { return request.lost || clients_.at(request.name.first).stopped; }
  /// Requests that were offered before `end` and have caused no event.
  struct Unseen {
    std::uint64_t lost = 0;     ///< The number of requests whose client's host was off.
    std::uint64_t waiting = 0;  ///< The number of requests whose client was busy.
  };
  Unseen unseen(Time end) const;
  /// True if the agent is a client in a closed loop.
  bool closed_loop(AgentId id) const;
  /// True if the agent is a client whose requests count from the workload's schedule.
  bool open_loop(AgentId id) const { return workloads_.contains(roster_.group_of(id).agents.first); }
  /// True if some group of clients is a closed loop.
  bool has_closed_loop() const { return !closed_loops_.empty(); }

 private:
  /// The workload of a group of clients that is no closed loop.
  struct Workload {
    Duration every;
    std::uint64_t requests;  ///< The number of requests of each agent.
  };
  struct Client {
    std::uint64_t last_number = 0;  ///< The latest request that the workload has offered.
    Time last_offered{};
    /// It is set at the first request, and has no requests if the estimate does not know them.
    OfferSchedule offers{};
    bool crashed = false;
    bool stopped = false;  ///< The client has stopped permanently.
    /// The request that was last added to the incomplete ones.
    std::uint64_t latest_added = 0;
    /// All incomplete requests with lower numbers are lost, so a restart need not visit them.
    std::uint64_t first_kept = 0;
  };

  /// Returns the entry of this name, and whether it is new.
  std::pair<Entry*, bool> add_incomplete(const Entry& request);
  const Entry* on_requested(const Event& event);
  void on_restart(const Event& event);
  void on_fault(const Event& event);

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  FaultTimeline timeline_;
  std::map<AgentId, Workload> workloads_;  ///< The key is the first agent of the group.
  std::set<AgentId> closed_loops_;         ///< The first agents of the groups that are closed loops.
  std::map<AgentId, Client> clients_;
  std::map<Name, Entry> incomplete_;
  std::uint64_t skipped_ = 0;  ///< The count of request numbers that a workload has passed without an event.
};

}  // namespace conclave

// The requests that workloads have offered, for the sources of the work ledger: when each was offered, and which of
// them never became a unit of work.
#pragma once

#include <cstdint>
#include <vector>

#include "core/checker.hpp"
#include "core/offers.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/request_set.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

/// The requests for which a source lists units of its own.
class ServedRequests {
 public:
  /// Requires a number that OfferLog::has().
  void add(AgentId id, std::uint64_t number);
  bool contains(AgentId id, std::uint64_t number) const;
  std::uint64_t first_unserved(AgentId id) const {
    return index(id) < all_.size() ? all_[index(id)].first_absent() : 1;
  }

 private:
  std::vector<RequestSet> all_;  ///< The index is the agent's number.
};

class OfferLog {
 public:
  static constexpr EventKinds kInterests = FaultTimeline::kInterests | EventKinds{EventKind::requested};

  /// Borrows the estimate and the timeline.
  OfferLog(const RunFacts& facts, const FaultTimeline& faults)
      : estimate_(facts.estimate), faults_(faults), positions_(facts.roster) {}

  /// Takes the events of kInterests, after the timeline has seen them.
  void observe(const Event& event);

  /// True if the request has caused a `requested` event, or a later one has.
  bool has(AgentId id, std::uint64_t number) const;
  /// True if the request reached the agent while that was up or paused.
  bool taken_up(AgentId id, std::uint64_t number) const;
  /// The time in the workload's schedule. A request of a burst is offered when the agent is ready for it. Requires
  /// has().
  Time offered(AgentId id, std::uint64_t number) const;
  /// Visits `size` open units for each request before `end` that is not served. They have the request's number. The
  /// rest of a burst that the agent has not reached is visited once, with the time and number of its first request.
  void each_unserved(AgentId id, const ServedRequests& served, std::uint64_t size, Time end,
                     const WorkAccount::Visit& visit) const;

 private:
  /// What each request needs comes first.
  struct Workload {
    bool is_scheduled = false;     ///< The schedule gives the time of each offer.
    std::uint64_t latest = 0;      ///< The number of the latest request.
    std::uint64_t last_event = 0;  ///< The agent's number of its latest `requested` event.
    RequestSet taken_up{};
    OfferSchedule schedule{};
    std::vector<Time> times{};  ///< The time of each offer, unless the schedule gives it.
  };

  /// Returns null before the agent's first request.
  const Workload* find(AgentId id) const;
  Workload& find_or_add(AgentId id);
  void on_requested(const Event& event);

  const NetworkEstimate& estimate_;
  const FaultTimeline& faults_;
  std::vector<Workload> workloads_;
  AgentTable<std::uint32_t> positions_;  ///< The position of each agent in `workloads_` from 1, or 0 if it has none.
};

}  // namespace conclave

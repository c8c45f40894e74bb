// The source of `requests` in the work ledger: the requests of honest clients, from the moment they are offered.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "core/containers/packed_table.hpp"
#include "observers/ledgers/consensus/request_ledger.hpp"
#include "observers/ledgers/offer_log.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class RequestWork final : public Observer {
 public:
  struct Completed {
    std::uint64_t client, read, number, event;
    Time at;
    Duration latency, wait;
  };

  explicit RequestWork(const RunFacts& facts);

  EventKinds interests() const override { return RequestLedger::kInterests; }
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  const WorkAccount& account() const { return account_; }
  /// Visits the requests whose client was cooperative at their offer. None of them is marked as in flight.
  void each(Time end, const WorkAccount::Visit& visit) const;
  /// The completed requests, in the order of their completion.
  const PackedTable<Completed>& completed() const { return completed_; }
  const RequestLedger& clients() const { return clients_; }
  const FaultTimeline& timeline() const { return clients_.timeline(); }

 private:
  struct Loop {
    std::uint64_t unoffered = 0;  ///< The requests that its workload may still offer.
    Time offers_end = kNever;     ///< The end of its `duration`.
    Time last_completion = kStartOfRun;
  };

  /// A closed loop always has requests in flight. At `stop_at` they are open work only if it has stalled.
  bool is_in_running_loop(const WorkUnit& unit, Time end) const;
  /// See WorkKind::loops_run_until.
  Time loops_run_until(Time end) const;
  bool submits(AgentId id) const;
  void note_byzantine_request(const Event& event);
  void note_refusal(const Event& event, std::uint64_t number);
  /// Visits the completed requests, and then the refused ones.
  void each_answered(const WorkAccount::Visit& visit) const;
  void each_open(Time end, const WorkAccount::Visit& visit) const;

  const Roster& roster_;
  const Time stop_at_;
  RequestLedger clients_;
  OfferLog offers_;
  ServedRequests served_;
  /// The first agents of the groups whose own code submits requests, and whose workload no other kind of work counts.
  std::set<AgentId> submitting_groups_;
  std::map<AgentId, Loop> loops_;  ///< The closed loops without a declared period, by the first agent of their group.
  PackedTable<Completed> completed_;
  std::vector<WorkUnit> refused_;
  /// The times at which Byzantine clients issued the requests that no schedule of offers shows.
  std::map<RequestLedger::Name, Time> of_byzantine_clients_;
  Duration worst_{};
  WorkAccount account_;
};

}  // namespace conclave

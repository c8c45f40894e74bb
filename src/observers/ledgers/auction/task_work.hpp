// The source of `auctioned_tasks` in the work ledger: the tasks of all auctioneers, from the moment they are offered.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "observers/ledgers/auction/offered_tasks.hpp"
#include "observers/ledgers/models/unfunded_tasks.hpp"
#include "observers/ledgers/offer_log.hpp"
#include "observers/ledgers/running_executions.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class AuctionTaskWork final : public Observer {
 public:
  /// An auctioneer and its number for a task.
  using Key = std::pair<AgentId, std::uint64_t>;

  explicit AuctionTaskWork(const RunFacts& facts);

  EventKinds interests() const override { return OfferLog::kInterests; }
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  const WorkAccount& account() const { return account_; }
  const FaultTimeline& timeline() const { return faults_; }
  /// The tasks that an auctioneer has called for, put off or closed.
  const std::map<Key, WorkUnit>& called() const { return tasks_; }
  /// The tasks that were offered to an honest auctioneer and never called for.
  void each_uncalled(Time end, const WorkAccount::Visit& visit) const;
  /// The number of the workload's request that offers the task.
  std::uint64_t request_of(const Key& task) const { return (task.second - 1) / offered_.lot(task.first) + 1; }

 private:
  WorkUnit& on_called(const Event& event, std::uint64_t task);
  void list_units(Time end, const WorkAccount::Visit& visit) const;

  const Roster& roster_;
  const ServingAgents auctioneers_;
  FaultTimeline faults_;
  OfferedTasks offered_;  ///< It is asked only for the size of lots.
  OfferLog offers_;
  ServedRequests served_;
  UnfundedTasks unfunded_{roster_};
  std::map<Key, TaskKey> call_keys_;  ///< The key of each open task that calls models.
  RunningExecutions executions_;
  std::map<Key, WorkUnit> tasks_;
  WorkAccount account_;
};

}  // namespace conclave

// The source of `jobs` in the work ledger: the jobs of all owners, from the moment they are offered.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "observers/ledgers/models/unfunded_tasks.hpp"
#include "observers/ledgers/offer_log.hpp"
#include "observers/ledgers/running_executions.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

/// Passes on the event if it begins or ends an execution of a job's task. The job is the task's owner.
void follow_job_executions(const Event& event, RunningExecutions& executions);

class JobWork final : public Observer {
 public:
  explicit JobWork(const RunFacts& facts);

  EventKinds interests() const override { return OfferLog::kInterests; }
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  const WorkAccount& account() const { return account_; }
  const FaultTimeline& timeline() const { return faults_; }
  /// Requires the id of a job that was submitted.
  const WorkUnit& job(std::uint64_t id) const { return jobs_.at(id); }
  /// The ids of the jobs of which a live worker is executing a task.
  std::set<std::uint64_t> executing_jobs(Time end) const;
  /// The jobs that were offered to an honest owner and never submitted.
  void each_unsubmitted(Time end, const WorkAccount::Visit& visit) const;

 private:
  void list_units(Time end, const WorkAccount::Visit& visit) const;

  const Roster& roster_;
  const ServingAgents owners_;
  FaultTimeline faults_;
  OfferLog offers_;
  ServedRequests served_;
  UnfundedTasks unfunded_{roster_};
  RunningExecutions executions_;
  std::map<std::uint64_t, WorkUnit> jobs_;
  WorkAccount account_;
};

}  // namespace conclave

// Predicts makespans for the root, and decides which of the three models applies:
//
//   predict()        The list schedule of root/prediction.hpp always runs first.
//   simulate_tree()  It corrects that result on an uneven network, or for a job that adds tasks.
//   StreamForecast   It corrects the result for a beginning job that later jobs can delay.
//
// A correction of at most 5% is within the error of the models, and is ignored unless it puts a deadline at risk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "protocols/hierarchy/forecast/fleet.hpp"
#include "protocols/hierarchy/forecast/job_backlog.hpp"
#include "protocols/hierarchy/forecast/open_task_sums.hpp"
#include "protocols/hierarchy/forecast/stream_forecast.hpp"
#include "protocols/hierarchy/forecast/tree_simulation.hpp"
#include "protocols/hierarchy/root/detail/job_table.hpp"
#include "protocols/hierarchy/root/detail/member_network.hpp"
#include "protocols/hierarchy/root/planning.hpp"
#include "protocols/hierarchy/root/prediction.hpp"
#include "protocols/hierarchy/root/timetable.hpp"

namespace conclave {

/// All `nodes` must have been rated (root/role_rules.hpp).
class Forecaster {
 public:
  using TaskProgress = JobTable::TaskProgress;
  /// The root's state that forecasts read. It is borrowed.
  struct Context {
    const PlanningRules& rules;
    const Profiles& profiles;
    const JobTable& jobs;
    const Timetable& timetable;
  };
  Forecaster(const Context& context, const PredictionFacts& facts);

  /// Without this call, the network is even.
  void set_network(const MemberNetwork& network) { network_ = network; }
  const MemberNetwork& network() const { return network_; }
  /// Borrows a scheduler that has no state, so that forecasts may ask it for the plans of other organisations.
  void allow_plan_previews(Scheduler* scheduler) { previewed_scheduler_ = scheduler; }

  // Forecasts that compare organisations.

  /// The prediction for `job.tasks`. The other arguments are those of predict().
  PerformancePredicted expect(Epoch epoch, const HierarchyJob& job, const std::vector<OrgNode>& nodes,
                              const std::vector<AgentId>& plan, const std::vector<Duration>& urgencies,
                              const PredictionQueue& queue) const;
  /// The makespan of a job that has the organisation to itself, with the tasks that it will add.
  Duration makespan_alone(const HierarchyJob& job, const std::vector<OrgNode>& nodes, bool in_teams) const;
  /// The workers that a job would get in advance if it began alone. On an uneven network they decide the makespan,
  /// because a plan does not know which of them are near. Empty on an even network, or if there would be no such plan.
  std::vector<AgentId> preview_plan(const HierarchyJob& job, const std::vector<OrgNode>& nodes, bool in_teams) const;
  /// The cost of a new design: a charter and an answer for each member in turn, and a round trip through the levels.
  Duration handover_time(std::size_t members) const;

  // Changes of the begun jobs.

  void note_settled(const TaskLedger& ledger, const TaskLedger::Settled& settled);
  void forget(std::uint64_t job);
  void forget_all_jobs();
  double open_flops() const { return open_tasks_.flops(); }
  /// True if an organisation of so many workers, with the begun jobs, is too large to be visited for each new job.
  bool is_large(std::size_t workers) const;

  // The forecast for a job that begins, in the order of the calls.

  /// The workers and the load that one forecast knows (forecaster_sight.cpp).
  struct Sight {
    const Fleet& fleet;
    /// The part of the organisation that the job would use. It is empty if the forecast visits all workers.
    std::vector<OrgNode> shortlist{};
    /// The work of other jobs that has no worker yet. It is set if the forecast does not visit these jobs.
    std::optional<TaskTotals> unassigned{};
    /// It is empty unless the forecast visits the other jobs.
    TaskProgress progress{};
    /// Each worker's time for the begun jobs' tasks that this job cannot overtake by its priority. It is empty if no
    /// job has begun.
    std::map<AgentId, Duration> backlog{};
    /// The time until each worker of an elastic pool can be ready. It is empty without a pool.
    std::map<AgentId, Duration> start_up{};

    const std::vector<OrgNode>& nodes() const { return shortlist.empty() ? fleet.nodes() : shortlist; }
  };
  /// Requires a job that has not begun. The result borrows the fleet.
  Sight look_at(const HierarchyJob& job, const Fleet& fleet, Team& team, Time now, bool may_shortlist);
  /// Requires that the job is in the timetable.
  void note_arrival(Time now, const TaskLedger& ledger, JobOrder order, const JobSchedule& plan);
  struct Start {
    Epoch epoch;
    const TaskLedger& ledger;
    const Sight& sight;
    bool in_teams = false;
  };
  struct Draft {
    /// The prediction for the written tasks.
    PerformancePredicted predicted;
    PredictionQueue queue;
    /// The workers of the static schedule. Empty if there is none, or if it is optional and no faster.
    std::vector<AgentId> workers;
  };
  Draft judge_schedule(const Start& start, const JobSchedule& plan) const;
  /// Requires that the timetable has the draft's schedule.
  PerformancePredicted complete(const Start& start, Draft draft) const;

 private:
  using TaskFilter = std::function<bool(const TaskLedger&, std::uint32_t)>;
  using Precedence = TaskPrecedence;
  /// The sums of some begun jobs, and the ledgers of all others in the order of their numbers.
  struct BegunJobs {
    QueuedWork queued;
    std::vector<const TaskLedger*> ledgers;
  };

  PerformancePredicted expect_whole(Epoch epoch, const HierarchyJob& job, const std::vector<OrgNode>& nodes,
                                    const std::vector<AgentId>& plan, const std::vector<Duration>& urgencies,
                                    PredictionQueue queue) const;

  // forecaster_sight.cpp
  std::map<AgentId, Duration> summed_backlog(const HierarchyJob& job, const Sight& sight, const Team& team,
                                             Time now) const;
  void note_open_task(const TaskLedger& ledger, std::uint32_t number);

  // forecaster_queueing.cpp
  static std::uint32_t lowest_priority(const HierarchyJob& job);
  std::map<AgentId, Duration> backlog_before(const HierarchyJob& job, const std::vector<OrgNode>& nodes,
                                             const TaskProgress& progress) const;
  Precedence precedence(const TaskLedger& ledger, std::uint32_t task) const;
  Precedence least_precedence(const TaskLedger& ledger) const;
  TaskFilter tasks_ahead_of(const TaskLedger& ledger) const;
  void add_to_backlog(const TaskLedger& ledger);
  QueuedWork queued_work(const TaskLedger& ledger) const;
  BegunJobs begun_jobs(const Precedence& least) const;
  std::map<AgentId, Duration> backlog(const std::vector<OrgNode>& nodes, const TaskProgress& progress,
                                      const BegunJobs& jobs, const TaskFilter& counts) const;
  Duration blocking_time(const TaskLedger& ledger, const std::vector<OrgNode>& nodes) const;
  void add_queueing(PerformancePredicted& predicted, const TaskLedger& ledger, const Sight& sight) const;

  const PlanningRules& rules_;
  const Profiles& profiles_;
  const JobTable& jobs_;
  const Timetable& timetable_;
  const PredictionFacts facts_;
  MemberNetwork network_;
  StreamForecast stream_;
  JobBacklog backlog_;
  OpenTaskSums open_tasks_;
  Scheduler* previewed_scheduler_ = nullptr;
};

}  // namespace conclave

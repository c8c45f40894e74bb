// What whoever stands at the root does besides being a manager: it knows the profiles and the jobs, plans, predicts,
// keeps the books of the jobs, and tells their owners how they ended.
//
// Its parts in detail/ own their state:
//
//   JobTable            the open jobs with their ledgers, and the reports of closed ones
//   RoleCoverage        the roles that the jobs need and no worker holds
//   ObservedAbilities   the abilities that results have shown to be less than claimed
//   ResultDirectory     which worker holds which result, under `data: direct`
//   WorkerLosses        the workers that each task has lost, for `worker_loss_limit`
//   Staff               the members that designs may use, for `staffing: fewest`
//
// All predictions come from its Forecaster (forecast/forecaster.hpp).
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/data_messages.hpp"
#include "protocols/hierarchy/forecast/fleet.hpp"
#include "protocols/hierarchy/root/bounds.hpp"
#include "protocols/hierarchy/root/detail/job_table.hpp"
#include "protocols/hierarchy/root/detail/member_network.hpp"
#include "protocols/hierarchy/root/detail/observed_abilities.hpp"
#include "protocols/hierarchy/root/detail/result_directory.hpp"
#include "protocols/hierarchy/root/detail/role_coverage.hpp"
#include "protocols/hierarchy/root/detail/staff.hpp"
#include "protocols/hierarchy/root/detail/worker_losses.hpp"
#include "protocols/hierarchy/root/ledger.hpp"
#include "protocols/hierarchy/root/organisation.hpp"
#include "protocols/hierarchy/root/planning.hpp"
#include "protocols/hierarchy/root/prediction.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

class Forecaster;
class OwnerCheck;
class Timetable;
struct HierarchyOpenJobs;

class RootOffice {
 public:
  /// Borrows the scheduler. Without one it schedules as `adaptive` does.
  RootOffice(PlanningRules rules, PredictionFacts facts, std::uint32_t retries, Scheduler* scheduler = nullptr,
             std::optional<JobOrder> order = {});
  RootOffice(RootOffice&&) noexcept;
  ~RootOffice();

  /// What has been seen of it counts more than what it claims.
  void note_profile(AgentId agent, Profile profile);
  /// The agent is gone: no plan counts on it until it says again what it can do.
  void forget(AgentId agent) { profiles_.erase(agent), staff_.remove(agent); }
  bool has_profile(AgentId agent) const { return profiles_.contains(agent); }
  /// Forgets the profiles of all agents that have no place in these nodes.
  void forget_all_but(const std::vector<OrgNode>& nodes);
  /// Takes in a job that an owner offers. False if it is no job, or known.
  bool note_job(AgentId owner, const HierarchyJobPtr& job);
  /// The job is over: its owner has been told this.
  void note_closed(const ReportPtr& report);
  /// Jobs that would begin beyond this number of open ones are refused.
  void limit_jobs(std::optional<std::uint32_t> most) { job_limit_ = most; }
  /// Without this call, predictions assume an even network.
  void set_network(const MemberNetwork& network);
  /// The scheduler is `adaptive`. It has no state, so forecasts may ask it for the plans of other organisations.
  void allow_plan_previews();
  /// Among equal spares, `staffing: fewest` takes these members last.
  void hold_in_reserve(AgentRange members) { staff_.set_reserve(members); }
  /// Orders name these skills, because the members that sell the tasks choose their terms by them.
  void name_skills(std::set<std::string> skills) { named_skills_ = std::move(skills); }
  struct Policy {
    bool keeps_spares = false;       ///< Designs use only the members that choose_staff() has chosen.
    bool stops_failed_jobs = false;  ///< The first failed task makes all open tasks of its job fail.
    std::optional<std::uint32_t> worker_loss_limit{};
  };
  void set_policy(const Policy& policy) {
    staff_.set_keeps_spares(policy.keeps_spares);
    stops_failed_jobs_ = policy.stops_failed_jobs;
    worker_losses_.set_limit(policy.worker_loss_limit);
  }
  /// True if the job has ended at its first failure, so that its other tasks must be recalled.
  bool is_abandoned(const HierarchyReport& report) const { return stops_failed_jobs_ && !report.failed.empty(); }
  /// Counts a manager's lost worker against each of its tasks, and fails those that reach `worker_loss_limit`.
  void count_lost_worker(const View& view, Epoch epoch, std::pair<AgentId, AgentId> manager_and_worker,
                         const LostTasks& running, Team& team, Outbox& out);
  /// Chooses the holders of `nodes`, and the fewest spares with which the open jobs are predicted to meet their
  /// deadlines. Returns true if the next design will have more members than `nodes`.
  bool choose_staff(const View& view, const std::vector<OrgNode>& nodes, const Team& team, Outbox& out);
  bool is_spare(AgentId agent) const { return staff_.is_spare(agent); }
  /// Tells the owner that its job is refused or cancelled. The report is among those of take_finished().
  void end_without_result(Epoch epoch, AgentId owner, std::uint64_t job, bool refused, Outbox& out);
  /// Tells the owner again, if that is a job that is over. False if it is not.
  bool tell_again(AgentId owner, std::uint64_t job, Epoch epoch, Outbox& out) const;
  /// It has been elected, so an owner's jobs wait until that owner has said which are open. `patience` is the time
  /// before a query is repeated.
  void doubt_jobs(Duration patience);
  /// Sends the queries that are due.
  void ask_owners(const View& view, Epoch epoch, Outbox& out);
  /// Drops the jobs that have ended, and repeats the reports that the owner lacks.
  void note_open_jobs(const View& view, Epoch epoch, AgentId owner, const HierarchyOpenJobs& answer, Team& team,
                      Outbox& out);
  bool has_jobs() const { return !jobs_.empty(); }
  std::size_t open_jobs() const { return jobs_.size(); }
  /// The open jobs, in the order of their arrival.
  std::vector<HierarchyJobPtr> open_offers() const;
  /// Between jobs it plans for the latest one.
  bool can_plan() const { return jobs_.has_had_offer(); }
  std::uint32_t ability_to_lead(AgentId agent) const { return profiles_.at(agent).abilities[kLead]; }

  /// An organisation for the jobs that are there. Before the first job, it gives all roles equal shares.
  std::vector<OrgNode> found(const View& view, Epoch epoch, Outbox& out);
  /// The organisation that found() would return now. Nothing is announced.
  std::vector<OrgNode> preview(AgentId root) const { return choose_plan(root, {}).nodes; }
  /// A given chart no longer makes this member a manager, because it was demoted or dismissed.
  void bar_from_managing(AgentId member) { rules_.barred.insert(member); }
  bool is_barred(AgentId member) const { return rules_.barred.contains(member); }
  /// Has those work who have no reports. Signs the appointment of every manager that has none for this epoch, and says
  /// who has a role that it had not `before`. Works out which kinds of tasks nobody is for.
  void appoint(const View& view, Epoch epoch, std::vector<OrgNode>& nodes, const std::vector<OrgNode>& before,
               Outbox& out);
  /// The kinds of tasks that an agent without a place may work at, as bits. None is among `full`.
  std::uint32_t skills_for(AgentId agent, std::uint32_t full = 0) const { return coverage_.skills_for(agent, full); }
  /// The roles that have their maximum number of holders, as bits.
  std::uint32_t full_roles(const std::vector<OrgNode>& nodes) const;
  /// True if a new design would fill a role that the open jobs need and that is vacant in these nodes.
  bool can_refill(AgentId root, const std::vector<OrgNode>& nodes) const;
  /// True if these appointed nodes have all holders and workers that the open jobs need. It stops at the first ones.
  bool is_staffed(const std::vector<OrgNode>& nodes) const;
  /// Whether an agent may report to that manager: sites far apart have managers of their own.
  bool near(AgentId agent, AgentId manager) const;
  struct Change {
    Duration gain;
    Duration price;
  };
  /// What a new design would gain and cost, if the gain is above the price by that share of the makespan.
  std::optional<Change> better_design(const View& view, const std::vector<OrgNode>& nodes, Probability margin) const;
  /// The same for a job that joins open ones, if new roles would at least halve the time of the busiest role.
  std::optional<Change> better_roles(AgentId root, const std::vector<OrgNode>& nodes, Probability margin);
  /// The same for the open jobs after a disturbance, if the gain also exceeds the time of their longest task.
  std::optional<Change> better_division(AgentId root, const std::vector<OrgNode>& nodes, Probability margin) const;
  /// Most that may report to one: as designed, by itself or by the root before it.
  std::uint32_t span(const std::vector<OrgNode>& nodes) const { return std::max(span_, widest(nodes)); }
  /// Whether leaders of teams exchange work.
  bool in_teams() const { return has_teams(structure_); }
  /// Another root has designed this.
  void note_design(std::uint32_t span, bool teams) {
    span_ = span;
    structure_ = teams ? StructureKind::teams : StructureKind::tree;
  }
  /// What a hand-over to another design costs: a charter and an answer for everybody, sent one after the other, and a
  /// round trip down and up the levels.
  Duration price_of(std::size_t members) const;
  /// From now on designs are trees of that span.
  void narrow(std::uint32_t span) {
    rules_.structure = StructureKind::tree;
    rules_.span = std::max(2u, span);
  }
  /// Takes over from another root: the organisation was this.
  void reopen(const View& view, const std::vector<OrgNode>& nodes, std::uint32_t ability);
  /// It is root no more.
  void forget_progress();
  /// Begins with all jobs that wait, oldest first: predicts, and gives their first tasks to the team.
  void begin_jobs(const View& view, Epoch epoch, const std::vector<OrgNode>& nodes, Team& team, Outbox& out);
  /// A task has ended. Whatever has come to its end by that is said.
  void settle(const View& view, Epoch epoch, const HierarchyResult& result, Team& team, Outbox& out);
  bool closed(std::uint64_t job) const;
  /// True if the task of an open job needs no worker now: it is settled, or it waits for a lost input.
  bool needs_no_worker(TaskName name) const;
  /// Has the inputs of a task sent to its worker, or computed again if they are lost.
  void locate(const View& view, Epoch epoch, AgentId worker, const HierarchyLocate& wanted, Team& team, Outbox& out);
  void forget_result(AgentId holder, TaskName result);
  /// Somebody has been overtaken at a task, which would have been so much work for it.
  void note_effort(const HierarchyResult& effort, Outbox& out);
  /// Agents that have been seen since the last call to lack the least ability for what they work at.
  std::vector<AgentId> take_unfit() { return abilities_.take_unfit(); }
  /// The kinds of tasks that the root executes itself, because no worker holds their role and it is able; as bits.
  std::uint32_t own_kinds() const { return coverage_.own_kinds(); }
  /// The kinds of tasks that fail because nobody in a group of so many `members` can take their role, as bits.
  std::uint32_t failing_kinds(std::uint32_t members) const { return coverage_.failing_kinds(members); }
  /// Tasks of each worker since the organisation last changed.
  const std::map<AgentId, std::uint32_t>& done() const { return done_; }
  Time done_since() const { return done_since_; }
  /// What owners have been told since the last call.
  std::vector<ReportPtr> take_finished() { return std::exchange(finished_, {}); }

 private:
  using Offer = JobTable::Entry;
  using TaskProgress = JobTable::TaskProgress;
  void begin_job(const View& view, Epoch epoch, const Offer& offer, const std::vector<OrgNode>& nodes, Team& team,
                 Outbox& out);
  /// Only an announced plan names a quicker structure than the stated one, because that simulates every structure.
  enum class PlanUse { trial, announced };
  JobPlan choose_plan(AgentId root, Epoch epoch, PlanUse use = PlanUse::trial) const;

  // root_office_scheduling.cpp
  const Fleet& rated_fleet(const std::vector<OrgNode>& nodes);
  PerformancePredicted schedule(const View& view, Epoch epoch, const Offer& offer, const std::vector<OrgNode>& nodes,
                                Team& team);
  JobSchedule open_ledger(const View& view, const Offer& offer, const std::vector<OrgNode>& nodes,
                          const std::map<AgentId, Duration>& backlog);

  // root_office_data.cpp
  void note_holder(Epoch epoch, const TaskLedger& ledger, const HierarchyResult& result, Team& team, Outbox& out);
  void push_result(const TaskLedger& ledger, const HierarchyResult& result, Outbox& out);
  void resume_parked(Epoch epoch, const TaskLedger& ledger, Team& team, Outbox& out);

  void say_role(Epoch epoch, const OrgNode& node, Outbox& out) const;
  void rate(std::vector<OrgNode>& nodes) const;
  void cover(Epoch epoch, const std::vector<OrgNode>& nodes, bool said, Outbox& out);
  void release(const View& view, Epoch epoch, TaskLedger& ledger, Team& team, Outbox& out);
  void abandon_if_failed(Epoch epoch, TaskLedger& ledger, Outbox& out);
  void close(const View& view, Epoch epoch, const TaskLedger& ledger, Outbox& out);
  void enqueue(const View& view, Epoch epoch, const TaskLedger& ledger, std::uint32_t task, Team& team,
               Outbox& out) const;
  OrderPtr order_of(Epoch epoch, const TaskLedger& ledger, std::uint32_t task) const;
  std::string skill_in_order(const JobTask& task) const;
  void say_settled(Epoch epoch, const TaskLedger& ledger, const std::vector<TaskLedger::Settled>& settled, Outbox& out);

  /// The parts borrow these four, which therefore keep their addresses when the office moves.
  struct SharedState;
  std::unique_ptr<SharedState> shared_;
  PlanningRules& rules_;
  JobTable& jobs_;
  Profiles& profiles_;
  Incumbency& incumbency_;

  const PredictionFacts facts_;
  const std::uint32_t retries_;
  Scheduler* const scheduler_;
  std::unique_ptr<Timetable> timetable_;  ///< of the begun jobs
  std::unique_ptr<OwnerCheck> owner_check_;
  std::unique_ptr<Forecaster> forecaster_;
  /// The organisation, with what has been seen of its holders. It is empty after a change of either.
  std::optional<Fleet> fleet_;
  /// The work of the jobs that have arrived since better_roles() last compared two designs.
  double unreviewed_flops_ = 0;
  RoleCoverage coverage_;
  bool limits_throughput_ = false;  ///< as in the JobPlan of the last design
  std::optional<std::uint32_t> job_limit_;
  bool stops_failed_jobs_ = false;
  Staff staff_;
  StructureKind structure_;      ///< as designed last
  std::set<std::uint32_t> far_;  ///< likewise: sites that have managers of their own
  Profiles declared_;            ///< of all that have ever registered, as they claimed
  KnownPowers powers_;           ///< of `declared_`
  std::vector<ReportPtr> finished_;
  bool planned_ = false;  ///< a plan has been made and not enacted
  void observe(const HierarchyResult& result, const JobTask& task, Outbox& out);
  ObservedAbilities abilities_;
  std::map<AgentId, std::uint32_t> done_;
  Time done_since_;
  WorkerLosses worker_losses_;
  ResultDirectory results_;
  std::uint32_t span_ = 0;
  std::set<std::string> named_skills_;
};

}  // namespace conclave

// Counts the tasks of a hierarchy's jobs from the moment the workload offers them, and explains unfinished jobs.
//
// The open tasks of a stopped job count as the job does. An owner that is down stops its jobs when it returns.
//
// There is no goodput if the offers end within the warm-up.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "core/results/run_cause.hpp"
#include "observers/ledgers/connectivity.hpp"
#include "observers/ledgers/hierarchy/job_work.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "observers/outcomes/hierarchy/policy_effects.hpp"
#include "observers/outcomes/values.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

class JobProgress {
 public:
  static constexpr EventKinds kInterests = OfferLog::kInterests;

  explicit JobProgress(const RunFacts& facts);

  bool reads_record(const RecordType& kind) const;
  void observe(const Event& event);

  const FaultTimeline& timeline() const { return work_->timeline(); }
  const WorkAccount& jobs() const { return work_->account(); }
  const PolicyEffects& policies() const { return policies_; }
  const WorkAccount& tasks() const { return task_account_; }
  /// Returns the time from the workload's request until the owner has the result.
  std::optional<Duration> latency(std::uint64_t job) const;
  /// Adds `job_ends` to the outcome, and `deadlines` if a job had one.
  void add_ends(OrderedJson& out, Time warm_up_end, Time end) const;
  /// The text is empty if no job had a deadline.
  std::string deadline_summary(Time end) const;
  std::uint64_t results_lost() const { return results_lost_; }
  RunCauses causes(const RunEnd& end) const;
  std::vector<Advisory> notes(Time end) const;

 private:
  struct Task {
    Time started = kNever;
    Time settled = kNever;  ///< when it got its present state
    AgentId worker = kNobody;
    WorkState state = WorkState::open;
    std::uint32_t number = 0;  ///< The number of the task's first attempt.
    std::uint32_t latest = 0;  ///< the number of its latest attempt
    Time created = kNever;     ///< When the task was created, unless its owner has written it.
    bool overtaken = false;    ///< a later job had completed before it started
  };
  struct Job {
    std::vector<Task> tasks{};
    std::size_t written = 0;
    /// The position in `tasks` for the number of each created task or attempt.
    std::map<std::uint32_t, std::size_t> positions{};
    std::optional<Time> began{};
    Duration predicted{};
    bool finished = false;                 ///< A root has finished the job.
    bool accepted = false;                 ///< The owner has accepted or stopped the job.
    bool began_after_withholding = false;  ///< It can inherit a backlog from the time when spares were kept back.
    std::optional<Duration> deadline{};
    std::uint64_t failed = 0;  ///< The number of failed tasks in the accepted report.
  };

  /// Counts the jobs with a deadline, without those that were cancelled before it or are not due yet.
  struct Deadlines {
    std::uint64_t jobs = 0;
    std::uint64_t met = 0;
    std::uint64_t met_in_period = 0;
    std::uint64_t late_beside_spares = 0;  ///< This leaves out the jobs that failed in time.
  };

  Deadlines deadlines(Time end, TimeWindow period = {}) const;
  void on_stopped(const Event& event, std::uint64_t id);
  void list_tasks(Time end, const WorkAccount::Visit& visit) const;
  /// The tasks in each job of a group, by its options.
  std::uint64_t job_size(const Group& group) const;
  void on_submitted(const JobSubmitted& submitted);
  void on_created(const Event& event, const TaskCreated& created);
  void on_settled(const Event& event, const TaskSettled& settled);
  void explain_unplaceable(RunCauses& causes) const;
  static void apply_report(Job& job, Time at);
  void note_job_event(const Event& event);
  void note_organisation_event(const Event& event);
  Task* find_task(std::uint64_t job, std::uint32_t task);
  void note_false_suspicions(Advisories& advisories) const;
  void explain_failures(RunCauses& causes) const;
  void explain_open_jobs(const RunEnd& end, RunCauses& causes) const;
  void explain_organisation(const RunEnd& end, RunCauses& causes) const;

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const Connectivity* connectivity_;  ///< It may be null.
  WorkView<JobWork> work_;
  PolicyEffects policies_;
  std::map<std::uint64_t, Job> jobs_;
  std::map<std::string, std::uint64_t> failures_;  ///< The number of failed tasks for each reason.
  std::map<std::string, std::string> vacancies_;   ///< The reason for each role that has had no holder.
  std::map<AgentId, bool> placed_;                 ///< Whether each member has a place.
  /// The tasks that fitted no worker, and have not started since.
  std::map<std::pair<std::uint64_t, std::uint32_t>, TaskUnplaceable> unplaceable_;
  std::uint64_t suspicions_ = 0;
  std::uint64_t live_suspects_ = 0;
  /// The part of `live_suspects_` that honest members have suspected, by the first agent of their group.
  std::map<AgentId, std::uint64_t> false_suspicions_;
  std::uint64_t results_lost_ = 0;
  std::uint64_t open_jobs_ = 0;  ///< The jobs that a root has begun and not finished.
  std::uint64_t open_jobs_most_ = 0;
  bool has_withheld_spares_ = false;
  std::uint64_t passed_over_ = 0;  ///< expired jobs whose open tasks were all overtaken
  Time newest_completed_;          ///< the latest offer of a job that has completed
  bool designed_ = false;
  AgentId root_ = kNobody;
  AgentId byzantine_root_ = kNobody;  ///< The latest root that was Byzantine.
  std::optional<Time> electing_since_;
  Time last_result_;
  WorkAccount task_account_;
};

}  // namespace conclave

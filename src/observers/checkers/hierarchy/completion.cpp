// Completion: every task of every job that a truthful owner submits is completed or reported as failed, once, within a
// bound, and the results add up. Under one epoch a task is settled once; the owner accepts the end of a job once. The
// bound counts from the offer, or from heal_at when the network was still broken then; jobs that are due after the end
// are not judged, and a run in which nothing could be judged does not hold. If the owner is down before a job is due,
// the bound counts from its return. An owner that restarts without its state has forgotten its jobs. The default
// bound follows the size of the job, and counts from the end of the jobs before it. It leaves out the time in which
// members wait for models (call_time.hpp), but not for ever: a stuck job fails although later jobs keep calling.
//
// The default bound starts again when a crash or an outage destroys a running execution of the job. The number of
// attempts is then up to chance, so only a task that has lost kLostExecutionsMost executions earns no more time.
//
// A job may also take twice its first prediction, which knows its roles, memory and data. Later predictions do not
// count, or a hierarchy that degrades would extend its own deadline. If the members predict nothing, the time of all
// tasks in turn takes the place of a prediction. No prediction knows the contractors of members that sell their tasks,
// so each sale counts with the time that it has taken. That leaves out the excess of broken contracts
// (overlong_contracts.hpp), and the checkers of the auction bound the rest.
//
// A job that is cancelled, has expired or is refused has ended then, without a result. It is no evidence of service.
// A job that was abandoned at its first failure is evidence only if the task itself was at fault, because a dead
// hierarchy can abandon jobs in time. It can also abandon a whole backlog at once, which shows that the service has
// stopped (see AbandonedJobs).
//
// A job may grow. A root creates a task only after it has settled the creator as completed, and it ends a job only when
// it has settled all that it has created. Further attempts of a task do not add to the number of tasks.
//
// A failed model call or an exhausted budget counts as the task's own fault only if another task has completed.
//
// Waiting for models excuses only the conversations of jobs submitted up to 60 s after the job's own last conversation.
// A stuck job therefore fails even under continuous load.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/faults/fault_events.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/checkers/busy_workers.hpp"
#include "observers/checkers/hierarchy/call_time.hpp"
#include "observers/checkers/hierarchy/cancelled_jobs.hpp"
#include "observers/checkers/hierarchy/overlong_contracts.hpp"
#include "observers/checkers/job_name.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/hierarchy/job_work.hpp"
#include "observers/ledgers/hierarchy/pool_ledger.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/running_executions.hpp"
#include "observers/ledgers/staged_healing.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/policy_events.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {
namespace {

/// The time that a job needs by its own size, which the default of `within` follows.
class JobDemand {
 public:
  /// Stands until the first prediction. Any order of the tasks keeps to `serial_time`.
  void assume(Duration serial_time) {
    if (!predicted_) planned_ = serial_time / 2;
  }
  void on_predicted(const PerformancePredicted& said) {
    if (!predicted_) {
      predicted_ = said.makespan;
      ignores_fallback_ = said.ignores_fallback;
      planned_ = {};
    }
    planned_ = std::max(planned_, said.lower);
  }
  /// Returns true if the task counts as unplanned work, because the first prediction has left the fallback out.
  bool on_fallback(std::uint32_t task) {
    if (ignores_fallback_) on_created(task);
    return ignores_fallback_;
  }
  void on_created(std::uint32_t task) { tasks_[task].created = true; }
  void on_finished(std::uint32_t task, Duration elapsed) {
    if (const auto known = tasks_.find(task); known != tasks_.end() && known->second.created) count(task, elapsed);
  }
  void on_exceeded(std::uint32_t task, Duration excess) { count(task, excess); }
  void on_sold(std::uint32_t task, Duration elapsed) { count(task, elapsed); }

  Duration total() const { return planned_ + unplanned_; }
  /// The first predicted makespan, which includes the wait for earlier jobs; 0 without one.
  Duration predicted() const { return predicted_.value_or(Duration()); }

 private:
  struct Task {
    bool created = false;
    bool counted = false;
  };

  /// Only once, so that repeated executions earn no time.
  void count(std::uint32_t task, Duration time) {
    if (!std::exchange(tasks_[task].counted, true)) unplanned_ += time;
  }

  Duration planned_{};
  Duration unplanned_{};
  std::optional<Duration> predicted_;
  bool ignores_fallback_ = false;
  std::map<std::uint32_t, Task> tasks_;  ///< those that were created or sold, or exceeded their estimates
};

/// True if an owner's options, at any depth, let a task take much longer than its estimate.
bool lets_work_vary(const Value& options) {
  constexpr std::string_view kKeys[] = {"variation", "actual_work", "calls", "job_model", "file"};
  return std::ranges::any_of(options.items, lets_work_vary) ||
         std::ranges::any_of(options.entries, [&](const Value::Entry& entry) {
           return std::ranges::count(kKeys, entry.key) > 0 || lets_work_vary(entry.value);
         });
}

bool may_exceed_estimates(const RunFacts& facts) {
  return std::ranges::any_of(facts.roster.groups(), [&](const Group& group) {
    const Traits& traits = traits_of(ProtocolKind::kName, group.protocol);
    const Value* options = facts.estimate.options(group.name, group.protocol);
    return traits.serves == kJobsWork && (!traits.submits_jobs || !options || lets_work_vary(*options));
  });
}

/// The agents that leave their work to contractors.
std::vector<AgentRange> sellers_of(const RunFacts& facts) {
  std::vector<AgentRange> sellers;
  for (const Group& group : facts.roster.groups())
    if (sells_work(facts.estimate, group)) sellers.push_back(group.agents);
  return sellers;
}

/// Decides which abandoned jobs show service, and applies rule 3 of service_stop() to a backlog. That rule counts only
/// the offers after a fault, because earlier ones may fail for reasons of their own. A task that no member can do any
/// more would also fail in any later offer.
class AbandonedJobs {
 public:
  /// Takes the events of all agents.
  void follow_faults(const Event& event) {
    const bool is_emitted = event.kind == EventKind::emitted;
    if (is_emitted ? event.record->as<FaultInjected>() || event.record->as<Suspected>()
                   : event.kind == EventKind::stopped)
      last_fault_ = event.time;
  }
  /// A new root begins the job again.
  void on_started(std::uint64_t job) { first_failures_.erase(job); }
  void on_settled(const TaskSettled& task) {
    if (!task.completed) first_failures_.try_emplace(task.job, task.reason);
    if (last_fault_ && (task.reason == kRoleVacant || task.reason == kRetriesExhausted))
      faults_before_.try_emplace(task.job, *last_fault_);
  }
  void on_abandoned(std::uint64_t job) { abandoned_.insert(job); }
  /// Returns true if the job shows service: it has a result or a partial one, or was abandoned for a task's own fault.
  bool on_accepted(const JobAccepted& report, const WorkUnit& job) {
    const auto failure = first_failures_.extract(report.job);
    if (contains(report.job)) {
      const bool shows_service = failure && is_own_failure(failure.mapped(), report.completed > 0);
      own_failures_ += shows_service;
      return shows_service;
    }
    if (job.state != WorkState::completed && report.completed == 0) return false;
    last_served_offer_ = std::max(last_served_offer_, job.offered);
    last_service_ = job.ended;
    return true;
  }

  std::size_t without_service() const { return abandoned_.size() - own_failures_; }
  /// kNever unless several jobs were abandoned for lack of members after a fault, and no later offer was served.
  Time unserved_since(const JobWork& work) const {
    constexpr std::size_t kSeveralJobs = 3;
    std::vector<Time> offers;
    for (const auto& [id, fault] : faults_before_)
      if (contains(id) && std::min(fault, work.job(id).offered) >= last_served_offer_)
        offers.push_back(work.job(id).offered);
    return offers.size() < kSeveralJobs ? kNever : std::max(last_service_, std::ranges::min(offers));
  }

 private:
  /// True if a worker has executed the task, which has then failed or has taken its workers down. Failed or refused
  /// calls alone are no evidence, because a provider that is dead or at its spending limit ends them all.
  static bool is_own_failure(std::string_view reason, bool has_completed_tasks) {
    constexpr std::string_view kOwnFailures[] = {kFailedEveryAttempt, kRejectedEveryAttempt, kCreationLimitReached,
                                                 kWorkerLossLimitReached};
    const bool is_about_calls = reason == kCallsFailedEveryAttempt || reason == kBudgetExhausted;
    return std::ranges::count(kOwnFailures, reason) > 0 || (is_about_calls && has_completed_tasks);
  }
  bool contains(std::uint64_t job) const { return abandoned_.contains(job); }

  std::set<std::uint64_t> abandoned_;
  std::size_t own_failures_ = 0;                         ///< The abandoned jobs that show service.
  std::map<std::uint64_t, std::string> first_failures_;  ///< The reason, for each open job with a failed task.
  std::map<std::uint64_t, Time> faults_before_;  ///< by job that has lacked members: the latest fault until then
  std::optional<Time> last_fault_;
  Time last_served_offer_ = kStartOfRun;
  Time last_service_ = kStartOfRun;
};

/// A job that expires early can no longer miss a stated `within`, so the check passes however slow the hierarchy is.
Advisory expired_jobs_note(std::uint64_t jobs, Duration within) {
  return {"expired_within_bound",
          fmt::format("{} expired at the owner's `deadline`, which counts as an end within {} for `completion`; set "
                      "`expire: false` to check that jobs complete in that time",
                      counted(jobs, "job"), rounded(within)),
          {{"jobs", jobs}, {"within_ns", within}}};
}

/// A worker that replaces a failed one has to start first, which no prediction foresees.
Duration longest_start_up(const RunFacts& facts) {
  Duration longest{};
  for (const Group& group : facts.roster.groups())
    if (const auto times = pool_times_in(facts.estimate.options(group.name, group.protocol)))
      longest = std::max(longest, times->start_up);
  return longest;
}

class Completion final : public Checker, public EndDemand {
 public:
  struct Options {
    std::optional<Duration> within;
    std::optional<std::uint32_t> failed_most;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add(
                  "within", &Options::within,
                  "time in which a job must end. By default 60s, or 4 times the sum of the job's predicted lower bound "
                  "and its unplanned work if that is more, without the time in which it waits for other jobs or "
                  "members wait for models. It is at least twice the job's first predicted makespan or, if the members "
                  "predict nothing, twice the time of all its tasks in turn. With `elastic`, `start_up` is added. "
                  "The default starts again if a crash or outage destroys an execution, up to 100 times for each task",
                  {.least = std::chrono::nanoseconds(1)})
              .add("failed_most", &Options::failed_most,
                   "maximum number of failed tasks in a job; unlimited by default");
      return table;
    }
  };

  Completion(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        work_(facts),
        tally_(options.within ? facts : facts_for_own_bound(facts, "hierarchy"), work_->timeline()),
        calls_(roster_, work_->timeline()),
        healing_(options.within ? StagedHealing(facts.heal_at) : staged_healing_of(facts, "hierarchy")),
        within_(options.within),
        failed_most_(options.failed_most),
        start_up_(longest_start_up(facts)),
        sellers_(sellers_of(facts)),
        has_unplanned_work_(!sellers_.empty() || may_exceed_estimates(facts)),
        demand_(hold_open(facts, *this)) {}

  EventKinds interests() const override { return work_->interests(); }
  bool reads_record(const RecordType& kind) const override {
    return work_.reads_record(kind) || FaultTimeline::reads_record(kind) || CallTime::reads_record(kind) ||
           (!sellers_.empty() && OverlongContracts::reads_record(kind)) ||
           is_kind_among<TaskStarted, TaskResumed, TaskFinished, TaskPreempted, TaskStopped, TaskCreated, TaskSettled,
                         JobSubmitted, JobStarted, JobFinished, JobAccepted, JobStopped, PerformancePredicted,
                         EstimateExceeded, FallbackExecuted, ProfileDeclared, JobAbandoned, Suspected>(kind);
  }

  void observe(const Event& event) override {
    advance_healing(event.time);
    work_.observe(event);
    if (event.kind == EventKind::requested) return;
    calls_.observe(event);
    abandoned_.follow_faults(event);
    if (!within_) follow_lost_executions(event);
    if (event.kind == EventKind::emitted && !within_) follow_tasks(event);
    if (event.kind == EventKind::emitted && !within_) follow_predictors(event);
    if (event.kind != EventKind::emitted || AgentExcuses(roster_).for_event(event.agent).is_permanent || violation_)
      return;
    dispatch<TaskStarted, TaskResumed>(*event.record, [&](const auto&) { workers_.begin_task(event); });
    dispatch<TaskFinished, TaskPreempted, TaskStopped>(*event.record, [&](const auto&) { workers_.end_task(event); });
    cancelled_.observe(event);
    if (!within_) measure_demand(event);
    if (const auto* ended = event.record->as<JobAbandoned>(); ended && jobs_.contains(ended->job))
      abandoned_.on_abandoned(ended->job);
    dispatch<JobSubmitted, JobStarted, TaskCreated, TaskSettled, JobFinished, JobAccepted, JobStopped>(
        *event.record, Overload{
                           [&](const JobSubmitted& job) {
                             const Duration calls = calls_.total(event.time);
                             jobs_[job.job] = {event, job.tasks, false, {}, calls, submitted_.size()};
                             submitted_.push_back(&jobs_[job.job]);
                             jobs_[job.job].serial_time = job.serial_time;
                             if (!awaits_predictions_) jobs_[job.job].demand.assume(job.serial_time);
                           },
                           [&](const JobStarted& job) {
                             growth_.erase({job.job, job.epoch.term});
                             abandoned_.on_started(job.job);
                           },
                           [&](const TaskCreated& task) { on_created(event, task); },
                           [&](const TaskSettled& task) { on_settled(event, task); },
                           [&](const JobFinished& job) { on_finished(event, job); },
                           [&](const JobAccepted& job) { on_accepted(event, job); },
                           [&](const JobStopped& job) { on_stopped(event, job); },
                       });
  }

  Time latest_deadline(Time now) const override {
    advance_healing(now);
    return deciding_deadline(now);
  }

  bool has_failed(Time now) const override {
    advance_healing(now);
    return is_violated(now);
  }

  Advisories advisories() const override {
    Advisories all = tally_.advisories();
    if (within_ && !violation_ && expired_ > 0) all.notes.push_back(expired_jobs_note(expired_, *within_));
    if (const std::uint64_t jobs = unsubmitted_.size(); jobs > 0)
      all.note("unjudged_cases",
               fmt::format("the root ended {} whose number names the wrong owner; `completion` allows that, because a "
                           "Byzantine owner can submit a job under any number",
                           counted(jobs, "job")),
               {{"cases", jobs}});
    return all;
  }

  Verdict conclude(const RunEnd& end) override {
    advance_healing(end.at);
    for (const auto& [id, job] : jobs_) {
      if (job.accepted || violation_) continue;
      const Time due = deadline(id, job, end.at);
      WorkUnit unit = work_->job(id);
      unit.state = WorkState::open;  // also if it was stopped too late
      if (tally_.add(unit, due, end.at) != Timeliness::overdue) continue;
      violation_.note(fmt::format("{}, of {}, submitted at {:.6f} s, has not ended by {:.6f} s", job_name(roster_, id),
                                  counted(job.tasks, "task"), seconds(job.since.time), seconds(due)),
                      {{job.since.agent}, {{"job", id}}, {job.since}}, kUnfinishedWork, values(due));
    }
    check_backlog(end.at);
    const auto owed = [this](Time at, const WorkAccount::Visit& visit) { work_->account().each_promised(at, visit); };
    if (!workers_.any(end.at)) tally_.look_for_stop(owed, end.at);
    CaseCounts cases = tally_.cases();
    // A future deadline leaves out the wait for other jobs, so the advised end needs the exact one of an open job.
    const auto open = std::ranges::find_if(jobs_, [](const auto& job) { return !job.second.accepted; });
    if (open != jobs_.end() && cases.decided_at > end.at)
      if (const Time due = deadline(open->first, open->second, cases.decided_at); due != kNever)
        cases.decided_at = std::max(cases.decided_at, due);
    if (!violation_ && !workers_.any(end.at))
      cases.unserved_since = std::min(
          {cases.unserved_since, abandoned_.unserved_since(*work_), cancelled_.unserved_since(tally_, end.at)});
    return cancelled_.mark(with_cases(worded_verdict(), cases));
  }

 private:
  Time deciding_deadline(Time now) const {
    Time latest = kStartOfRun;
    for (const auto& [id, job] : jobs_) {
      const Time due = job.accepted || violation_ ? kNever : deadline(id, job, now);
      if (due <= now) return due;  // this job decides the check, and the later ones wait for it
      if (due != kNever) latest = std::max(latest, due);
    }
    return latest;
  }

  /// Unplanned work counts only when it has ended, so a default deadline that has passed can still move.
  bool is_violated(Time now) const {
    const Time due = deciding_deadline(now);
    return violation_ || (due > kStartOfRun && due < now && (within_ || !has_unplanned_work_));
  }

  void advance_healing(Time now) const {
    healing_.advance(now, [this](Time start) { return is_violated(start); });
  }

  Verdict worded_verdict() const {
    if (violation_) return violation_.verdict(accepted_ + stopped_);
    if (accepted_ + stopped_ == 0) return {false, "no job has ended", 0};
    Verdict verdict{true,
                    fmt::format("{}, {} completed, {} reported as failed", counted(accepted_, "job"),
                                counted(completed_, "task"), failed_),
                    accepted_ + stopped_};
    if (stopped_ > 0)
      verdict.detail +=
          fmt::format("; {} cancelled, expired or refused", counted(stopped_, "more job was", "more jobs were"));
    if (abandoned_.without_service() > 0)
      verdict.detail += fmt::format("; the tasks of {} that stopped at a failure do not count as completed work",
                                    counted(abandoned_.without_service(), "job"));
    if (const std::uint64_t open = tally_.cases().undecided; open > 0)
      verdict.detail += fmt::format("; {} not due before the end", counted(open, "other is", "others are"));
    if (reviewed_) verdict.detail += "; the reviews of a task count as one more task";
    return verdict;
  }

  static constexpr Duration kWithinLeast = std::chrono::seconds(60);
  /// Graham's bound for list scheduling is 2. The rest is for data, abilities and recovery.
  static constexpr std::uint64_t kGrahamFactor = 2, kDemandFactor = 4;
  /// A task that survives one attempt in ten needs more with a probability of 0.003%.
  static constexpr std::uint32_t kLostExecutionsMost = 100;

  struct Job {
    EventPlace since;
    std::uint64_t tasks = 0;
    bool accepted = false;
    JobDemand demand;
    Duration calls_before{};
    std::size_t position = 0;  ///< in `submitted_`
    Time ended = kNever;
    Time progressed{};                        ///< when one of its tasks was last settled
    std::map<std::uint32_t, Time> running{};  ///< by task: since when
    Duration longest_run{};                   ///< of the tasks that run no more
    Duration serial_time{};                   ///< see JobSubmitted
    Time restarted{};                         ///< When a lost execution last started its default bound again.
    std::map<std::uint32_t, std::uint32_t> lost_executions{};  ///< Their number for each task.

    void stop(std::uint32_t task, Time now) {
      if (const auto start = running.extract(task)) longest_run = std::max(longest_run, now - start.mapped());
    }
    /// True if one task has had a worker for longer than the whole job may take.
    bool has_stalled(Time now) const {
      return longest_run > allowed() ||
             std::ranges::any_of(running, [&](const auto& task) { return now - task.second > allowed(); });
    }
    /// The time that it may take once the earlier jobs have ended.
    Duration allowed_in_turn() const { return std::max(kWithinLeast, repeated(demand.total(), kDemandFactor)); }
    /// The time that it may take from its submission, unless it has waited longer for other jobs.
    Duration allowed() const { return std::max(allowed_in_turn(), repeated(demand.predicted(), kGrahamFactor)); }
  };

  /// What one root has done for a job since it began it.
  struct Growth {
    std::set<std::uint32_t> completed;
    std::set<std::uint32_t> created;
    std::set<std::uint32_t> open;  ///< of the created ones
    std::uint64_t tasks = 0;       ///< likewise, without further attempts
  };

  static NamedValues values(Time due) { return {{"work", kJobsWork}, {"deadline_ns", due}}; }

  bool is_seller(AgentId agent) const {
    return std::ranges::any_of(sellers_, [&](const AgentRange& group) { return group.contains(agent); });
  }

  void measure_demand(const Event& event) {
    const Record& record = *event.record;
    const auto with_demand = [&](std::uint64_t id, const auto& update) {
      if (const auto job = jobs_.find(id); job != jobs_.end() && !job->second.accepted) update(job->second.demand);
    };
    if (const auto* said = record.as<PerformancePredicted>())
      with_demand(said->job, [&](JobDemand& demand) { demand.on_predicted(*said); });
    if (const auto* task = record.as<FallbackExecuted>())
      with_demand(task->job, [&](JobDemand& demand) { has_unplanned_work_ |= demand.on_fallback(task->task); });
    if (const auto* task = record.as<TaskCreated>())
      with_demand(task->job, [&](JobDemand& demand) { demand.on_created(task->task); });
    if (const auto* task = record.as<TaskFinished>(); task && !is_seller(event.agent))
      with_demand(task->job, [&](JobDemand& demand) { demand.on_finished(task->task, task->elapsed); });
    if (is_seller(event.agent)) {
      overlong_.observe(event.agent, event.time, record);
      if (const auto* task = record.as<TaskFinished>()) {
        const Duration earned = task->elapsed - overlong_.excess_since(event.time - task->elapsed);
        with_demand(task->job, [&](JobDemand& demand) { demand.on_sold(task->task, earned); });
      }
    }
    if (const auto* task = record.as<EstimateExceeded>())
      with_demand(task->job, [&](JobDemand& demand) { demand.on_exceeded(task->task, task->excess); });
  }

  /// Members that declare profiles are expected to predict, until an honest root begins a job without a prediction.
  void follow_predictors(const Event& event) {
    if (event.record->as<ProfileDeclared>() && !std::exchange(awaits_predictions_, true))
      for (auto& [id, job] : jobs_) job.demand.assume({});
    const auto* started =
        AgentExcuses(roster_).for_event(event.agent).is_permanent ? nullptr : event.record->as<JobStarted>();
    if (const auto job = started ? jobs_.find(started->job) : jobs_.end(); job != jobs_.end())
      job->second.demand.assume(job->second.serial_time);
  }

  void follow_tasks(const Event& event) {
    dispatch<TaskStarted, TaskResumed>(*event.record, [&](const auto& task) {
      if (const auto job = jobs_.find(task.job); job != jobs_.end())
        job->second.running.try_emplace(task.task, event.time);
    });
    dispatch<TaskFinished, TaskPreempted, TaskSettled>(*event.record, [&](const auto& task) {
      if (const auto job = jobs_.find(task.job); job != jobs_.end()) job->second.stop(task.task, event.time);
    });
  }

  /// A loss after the deadline excuses nothing.
  void follow_lost_executions(const Event& event) {
    follow_job_executions(event, executions_);
    for (const RunningExecutions::Task& lost : executions_.apply_fault(event)) {
      const auto known = jobs_.find(lost.owner);
      if (known == jobs_.end() || known->second.accepted) continue;
      Job& job = known->second;
      if (deadline(known->first, job, event.time) < event.time) continue;

      const auto task = static_cast<std::uint32_t>(lost.number);
      job.stop(task, event.time);
      if (++job.lost_executions[task] <= kLostExecutionsMost) job.restarted = event.time;
    }
  }

  /// The time from which the job's bound counts.
  Time start_of_bound(const Job& job) const { return std::max({job.since.time, job.restarted, healing_.time()}); }

  void check_backlog(Time end) {
    work_->each_unsubmitted(end, [&](const WorkUnit& job) {
      if (AgentExcuses(roster_).for_work(job.owner, {job.offered, job.offered}).is_permanent) return;
      const Time due = tally_.deadline(job, within_.value_or(kWithinLeast));
      if (tally_.add(job, due, end) == Timeliness::overdue && !violation_)
        violation_.note(fmt::format("job {} of {}, offered at {:.6f} s, was never submitted", job.number,
                                    roster_.name(job.owner), seconds(job.offered)),
                        {{job.owner}, {{"request", job.number}}, {}}, kUnstartedWork, values(due));
    });
  }

  /// A job can wait behind the calls of later jobs, which may overtake it. Those that are submitted long after its own
  /// last conversation excuse nothing.
  Duration wait_for_models(std::uint64_t id, const Job& job, Time now) const {
    const Time latest = std::max(calls_.last_activity(id), healing_.time()) + kWithinLeast;
    return std::max(Duration(), calls_.total_until_jobs_end(latest, now) - job.calls_before);
  }

  /// When the jobs that were submitted before this one had ended. One that is stuck counts until it is due itself.
  Time turn_of(const Job& job) const {
    Time turn = ended_until_;
    for (std::size_t i = first_open_; i < job.position; i++) {
      const Job& older = *submitted_[i];
      const Time since = start_of_bound(older);
      const Time due = std::max(std::max(turn, since) + older.allowed_in_turn(), since + older.allowed());
      turn = older.ended != kNever ? std::max(turn, older.ended) : std::min(kFarFuture, due);
    }
    return turn;
  }

  /// Later jobs may overtake, and count with their sizes until they end. Those that are submitted long after this job's
  /// last progress excuse nothing, so a stuck job fails although the stream goes on.
  Duration wait_for_jobs(const Job& job, Time now) const {
    const Time since = start_of_bound(job), turn = std::max(since, turn_of(job));
    if (job.has_stalled(now)) return turn - since;
    const Time horizon = std::max(turn, job.progressed) + job.allowed_in_turn();
    Duration overtaking{}, longest{};  // predictions include each other, so they are not added
    Time last_end = turn;
    for (std::size_t i = job.position + 1; i < submitted_.size() && submitted_[i]->since.time < horizon; i++) {
      overtaking = std::min(kLongestDuration, overtaking + repeated(submitted_[i]->demand.total(), kGrahamFactor));
      if (submitted_[i]->progressed != Time()) longest = std::max(longest, submitted_[i]->demand.predicted());
      last_end = std::max(last_end, submitted_[i]->ended);
    }
    return turn - since + std::min(std::max(overtaking, longest), last_end - turn);
  }

  void note_end(Job& job, Time now) {
    job.ended = std::min(job.ended, now);
    for (; first_open_ < submitted_.size() && submitted_[first_open_]->accepted; first_open_++)
      ended_until_ = std::max(ended_until_, submitted_[first_open_]->ended);
  }

  /// kNever if the owner is still down, or has lost the job with its state. Exact only if it is not after `now`.
  Time deadline(std::uint64_t id, const Job& job, Time now) const {
    const auto due = [&](Duration within) {
      return work_deadline(work_->job(id), within, std::max(healing_.time(), job.restarted), work_->timeline());
    };
    if (within_) return due(*within_);
    const Duration alone = job.allowed() + wait_for_models(id, job, now) + start_up_;
    if (due(alone) > now) return due(alone);
    return due(std::max(alone, job.allowed_in_turn() + wait_for_jobs(job, now) + start_up_));
  }

  void on_created(const Event& event, const TaskCreated& task) {
    Growth& growth = growth_[{task.job, task.epoch.term}];
    const std::string name = fmt::format("task {} of {}", task.task, job_name(roster_, task.job));
    if (!growth.completed.contains(task.by))
      return fail(event, task.job, fmt::format("creates {} before task {} is completed", name, task.by));
    if (!growth.created.insert(task.task).second) return fail(event, task.job, fmt::format("creates {} twice", name));
    growth.open.insert(task.task);
    has_unplanned_work_ = true;
    growth.tasks += task.attempt == 1;
    reviewed_ = reviewed_ || task.cause == "review";
  }

  void on_settled(const Event& event, const TaskSettled& task) {
    Growth& growth = growth_[{task.job, task.epoch.term}];
    if (task.completed) growth.completed.insert(task.task);
    growth.open.erase(task.task);
    abandoned_.on_settled(task);
    if (const auto job = jobs_.find(task.job); job != jobs_.end()) job->second.progressed = event.time;
    const auto [first, fresh] = settled_.try_emplace({task.epoch, task.job, task.task}, event);
    if (!fresh)
      fail(event, task.job, fmt::format("settles task {} of {} twice", task.task, job_name(roster_, task.job)),
           {first->second});
  }

  bool has_byzantine_owner() const {
    return std::ranges::any_of(roster_.groups(), [&](const Group& group) {
      return traits_of(ProtocolKind::kName, group.protocol).submits_jobs &&
             !std::all_of(group.agents.begin(), group.agents.end(), [&](AgentId id) { return roster_.truthful(id); });
    });
  }

  void on_finished(const Event& event, const JobFinished& finished) {
    const auto job = jobs_.find(finished.job);
    if (AgentExcuses(roster_).for_event(owner_of_job(finished.job), event.time).is_permanent)
      return job == jobs_.end() ? void() : note_end(job->second, event.time);
    if (job == jobs_.end() && has_byzantine_owner()) {
      unsubmitted_.insert(finished.job);
      return;
    }
    if (job == jobs_.end())
      return fail(event, finished.job,
                  fmt::format("ends {}, which nobody has submitted", job_name(roster_, finished.job)));
    note_end(job->second, event.time);
    const Growth growth = std::exchange(growth_[{finished.job, finished.epoch.term}], {});
    if (!growth.open.empty())
      return fail(event, finished.job,
                  fmt::format("ends {} while its created task {} is open", job_name(roster_, finished.job),
                              *growth.open.begin()));
    if (finished.completed + finished.failed != job->second.tasks + growth.tasks)
      fail(event, finished.job,
           fmt::format("ends {} with {} of {}", job_name(roster_, finished.job), finished.completed + finished.failed,
                       counted(job->second.tasks + growth.tasks, "task")));
  }

  /// A job that was overdue before it was stopped is still a violation, and so is one that expires at a stated bound.
  void on_stopped(const Event& event, const JobStopped& stopped) {
    const auto job = jobs_.find(stopped.job);
    if (job == jobs_.end() || job->second.accepted)
      return fail(event, stopped.job, fmt::format("stops {}, which is not open", job_name(roster_, stopped.job)));
    const Time due = deadline(job->first, job->second, event.time);
    const bool has_expired = stopped.reason == JobStopped::kExpired;
    if (due < event.time || (within_ && has_expired && due == event.time)) return;
    tally_.add(work_->job(stopped.job), due, event.time);
    job->second.accepted = true;
    stopped_++;
    expired_ += has_expired;
    note_end(job->second, event.time);
  }

  void on_accepted(const Event& event, const JobAccepted& accepted) {
    const auto job = jobs_.find(accepted.job);
    if (job == jobs_.end() || job->second.accepted)
      return fail(event, accepted.job, fmt::format("accepts the end of {} twice", job_name(roster_, accepted.job)));
    job->second.accepted = true;
    accepted_++, completed_ += accepted.completed, failed_ += accepted.failed;
    if (!accepted.sound)
      return fail(event, accepted.job,
                  fmt::format("accepts {} with results that do not add up", job_name(roster_, accepted.job)));
    if (failed_most_ && accepted.failed > *failed_most_)
      return violation_.note(roster_, event,
                             fmt::format("is told that {} of {} failed", counted(accepted.failed, "task"),
                                         job_name(roster_, accepted.job)),
                             {{}, {{"job", accepted.job}}, {job->second.since}}, kFailedWork,
                             {{"work", kJobsWork}, {"count", accepted.failed}});
    const Time due = deadline(job->first, job->second, event.time);
    note_end(job->second, event.time);
    WorkUnit unit = work_->job(accepted.job);
    if (abandoned_.on_accepted(accepted, unit)) unit.state = WorkState::completed;
    if (tally_.add(unit, due, event.time, within_) != Timeliness::late) return;
    violation_.note(fmt::format("{}, offered at {:.6f} s, took {} and ended {} after its deadline of {:.6f} s",
                                job_name(roster_, accepted.job), seconds(unit.offered),
                                rounded(event.time - unit.offered), rounded(event.time - due), seconds(due)),
                    {{event.agent}, {{"job", accepted.job}}, {job->second.since, event}}, kLateWork, values(due));
  }

  void fail(const Event& event, std::uint64_t job, const std::string& what, std::vector<EventPlace> earlier = {}) {
    if (const auto known = jobs_.find(job); known != jobs_.end()) earlier.insert(earlier.begin(), known->second.since);
    violation_.note(roster_, event, what, {{}, {{"job", job}}, std::move(earlier)});
  }

  const Roster& roster_;
  WorkView<JobWork> work_;
  DeadlineTally tally_;
  BusyWorkers workers_{work_->timeline()};
  RunningExecutions executions_;
  CallTime calls_;
  mutable StagedHealing healing_;  ///< Queries advance it too, because a fault can begin without an event.
  const std::optional<Duration> within_;
  const std::optional<std::uint32_t> failed_most_;
  const Duration start_up_;
  const std::vector<AgentRange> sellers_;
  OverlongContracts overlong_;
  bool has_unplanned_work_;  ///< a task was created, or can be sold or exceed its estimate
  bool awaits_predictions_ = false;
  std::map<std::uint64_t, Job> jobs_;
  std::vector<const Job*> submitted_;  ///< in that order
  std::size_t first_open_ = 0;         ///< of those, the first that is not accepted
  Time ended_until_{};                 ///< the last end of those before it
  std::map<std::tuple<Epoch, std::uint64_t, std::uint32_t>, EventPlace> settled_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, Growth> growth_;  ///< by job and term
  std::set<std::uint64_t> unsubmitted_;  ///< the ended jobs that a Byzantine owner may have sent
  AbandonedJobs abandoned_;
  std::uint64_t expired_ = 0;
  CancelledJobs cancelled_{*work_};
  std::uint64_t accepted_ = 0;
  std::uint64_t stopped_ = 0;
  std::uint64_t completed_ = 0;
  std::uint64_t failed_ = 0;
  bool reviewed_ = false;
  Violation violation_;
  Subscription demand_;
};

const bool registered = CheckerCatalog::add<Completion>(
    {.name = "completion",
     .family = "hierarchy",
     .summary = "every task is completed or reported, once, in time",
     .about =
         "A case is a job of an honest owner. One that is cancelled, expires or is refused is no evidence. Nor "
         "is one that `on_failure` stops for a vacant role or exhausted `retries`. A root must create a task once, "
         "after completing its creator, and settle it before the job ends. It may end only jobs that were submitted, "
         "unless an owner is Byzantine. The default bound allows for all work of a dynamic job, and for other jobs.",
     // A search scales a given `within` to the length of its runs.
     .traits = {.checker = {.property = PropertyKind::liveness, .search_options = "within: 60s, failed_most: null"},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

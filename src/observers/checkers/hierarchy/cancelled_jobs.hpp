// Decides whether the hierarchy was still advancing a job when its owner cancelled it. A cancellation excuses such a
// job, but it must not hide one that the hierarchy has stalled, or whose result has never arrived.
//
// If the owners cancel all jobs, the run passes only if the last of them was still advancing:
//
//   - Some of its tasks have not been executed yet.
//   - The root has settled a task since the job's last results were computed, or those results may still be under way.
//   - A worker that is up is executing this job or another one, or has paused only briefly. A pause is brief if it
//     lasts at most 1 s, and no longer than the job had been open before it.
//
// If some jobs complete, later cancellations can still show a stopped service. A cancelled job counts as stalled if it
// has not advanced for longer than its tasks take in turn, and for more than twice the latency of every completed job.
// If at least three jobs have stalled since the last one that completed or was cancelled while it advanced, they are
// judged as if they had expired. A task counts as advancing while it is executed or sold, so a market that stops behind
// a hierarchy is not detected in this way.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "core/checker.hpp"
#include "observers/checkers/busy_workers.hpp"
#include "observers/ledgers/cancellations.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/hierarchy/job_work.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/policy_events.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

class CancelledJobs {
 public:
  /// Borrows the ledger.
  explicit CancelledJobs(const JobWork& work) : work_(&work), workers_(work.timeline()) {}

  /// Takes the emitted events of honest agents, after the ledger has seen them.
  void observe(const Event& event) {
    const Record& record = *event.record;
    if (const auto* job = record.as<JobSubmitted>())
      open_.try_emplace(job->job, Progress{event.time, job->tasks, job->serial_time});
    if (const auto* job = record.as<JobAccepted>()) on_accepted(job->job);
    if (const auto* job = record.as<JobStopped>()) on_stopped(*job, event.time);

    dispatch<TaskStarted, TaskResumed>(record, [&](const auto&) { workers_.begin_task(event); });
    dispatch<TaskFinished, TaskPreempted, TaskStopped>(record, [&](const auto&) {
      workers_.end_task(event);
      last_execution_ = event.time;
    });

    if (const auto* task = record.as<TaskFinished>())
      if (Progress* job = find(task->job)) job->finish(*task, event.time);
    if (const auto* task = record.as<TaskCreated>())
      if (Progress* job = find(task->job)) job->tasks++;
    if (const auto* task = record.as<TaskSettled>())
      if (Progress* job = find(task->job)) job->settle(event.time);
  }

  /// See Cancellations::mark().
  Verdict mark(Verdict verdict) const { return cancellations_.mark(std::move(verdict)); }

  /// Applies service_stop() as if the stalled jobs had expired. Returns kNever if the hierarchy still serves.
  Time unserved_since(const DeadlineTally& tally, Time end) const {
    constexpr std::size_t kSeveralJobs = 3;
    if (newly_stalled_.size() < kSeveralJobs) return kNever;

    const auto jobs = [this](Time at, const WorkAccount::Visit& visit) {
      work_->account().each_promised(at, [&](WorkUnit job) {
        const Request request{job.owner, job.number};
        if (newly_stalled_.contains(request) || stalled_before_.contains(request)) job.state = WorkState::expired;
        visit(job);
      });
    };
    return tally.unserved_since(jobs, end);
  }

 private:
  using Request = std::pair<AgentId, std::uint64_t>;

  struct Progress {
    Time submitted;
    std::uint64_t tasks;
    Duration serial_time;  ///< see JobSubmitted
    std::set<std::uint32_t> finished{};
    Time advanced = submitted;      ///< when a task was last settled, or finished for the first time
    Time unsettled_since = kNever;  ///< the first end of a task since the root last settled one
    Duration transfer_time{};       ///< what the result of that task may need to reach the root

    void finish(const TaskFinished& task, Time now) {
      if (!finished.insert(task.task).second) return;
      advanced = now;
      if (unsettled_since != kNever) return;
      unsettled_since = now;
      transfer_time = serial_time / static_cast<std::int64_t>(std::max<std::uint64_t>(tasks, 1)) - task.elapsed;
    }
    void settle(Time now) {
      advanced = now;
      unsettled_since = kNever;
    }

    bool is_executed() const { return finished.size() >= tasks; }
    /// A pause is brief if it is no longer than the job's life before it, so that the limit follows short jobs.
    bool is_brief_pause(Time since, Time now) const {
      return now - since <= std::min(Cancellations::kIdleMax, since - submitted);
    }
    bool has_lost_results(Time now) const {
      return unsettled_since != kNever && !is_brief_pause(unsettled_since, now - std::max(transfer_time, Duration()));
    }
  };

  Progress* find(std::uint64_t id) {
    const auto job = open_.find(id);
    return job == open_.end() ? nullptr : &job->second;
  }

  /// Returns `now` while a worker executes the job, or another one for which it may be waiting.
  Time last_advance(const Progress& job, Time now) const {
    if (job.has_lost_results(now)) return job.unsettled_since;
    if (job.is_executed()) return job.advanced;
    return workers_.any(now) ? now : std::max(job.advanced, last_execution_);
  }

  void on_accepted(std::uint64_t id) {
    if (open_.erase(id) == 0 || work_->job(id).state != WorkState::completed) return;
    longest_latency_ = std::max(longest_latency_, work_->job(id).ended - work_->job(id).offered);
    stalled_before_.merge(newly_stalled_);
  }

  void on_stopped(const JobStopped& stopped, Time now) {
    const auto entry = open_.extract(stopped.job);
    if (!entry || stopped.reason != JobStopped::kCancelled) return;

    const Progress& job = entry.mapped();
    const Time advanced = last_advance(job, now);
    const bool is_advancing = !job.is_executed() && !job.has_lost_results(now) && job.is_brief_pause(advanced, now) &&
                              workers_.any_lately(now, Cancellations::kIdleMax);
    cancellations_.add(is_advancing);

    // A job that is cancelled before its first task, or while its report is under way, is no sign of a stop.
    const WorkUnit& unit = work_->job(stopped.job);
    if (is_advancing)
      newly_stalled_.clear();
    else if (longest_latency_ > Duration() && now - advanced > std::max(job.serial_time, 2 * longest_latency_))
      newly_stalled_.emplace(unit.owner, unit.number);
  }

  const JobWork* work_;
  BusyWorkers workers_;
  Time last_execution_ = kStartOfRun;  ///< the last end of an execution, for any job
  std::map<std::uint64_t, Progress> open_;
  Duration longest_latency_{};        ///< of the completed jobs
  std::set<Request> newly_stalled_;   ///< since a job was last completed, or cancelled while it advanced
  std::set<Request> stalled_before_;  ///< before the last completion
  Cancellations cancellations_;
};

}  // namespace conclave

// Precedence: no task starts before its predecessors are complete, together with their reviews, their further attempts
// and the tasks that they create. A created task also waits for its creator.
//
// The graph comes from the job's owner, so the hierarchy cannot hide a dependency. A task is complete once a root has
// settled it as completed, or a worker has finished it and no root has settled it as failed.
//
// A worker must trust its orders, so an early start is excused once a Byzantine member has managed others.

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/assert.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/job_name.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/job_graph.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {
namespace {

/// The state of one job's tasks, as the events have shown it.
class GraphProgress {
 public:
  struct Task {
    std::vector<std::uint32_t> creates;
    bool is_created = false;
    bool is_started = false;
    bool is_finished = false;
    bool is_completed = false;
    bool is_failed = false;
    bool is_closed = false;  ///< It and all its descendants have been found complete.
  };

  explicit GraphProgress(std::shared_ptr<const JobGraph> graph)
      : graph_(std::move(graph)), tasks_(graph_->tasks.size()) {
    for (std::uint32_t task = 0; task < tasks_.size(); task++)
      if (const std::optional<std::uint32_t> creator = graph_->tasks[task].creator) {
        CONCLAVE_ASSERT(*creator < task);
        tasks_[*creator].creates.push_back(task);
      }
  }

  /// Returns null if the job has no such task.
  Task* find(std::uint32_t task) { return task < tasks_.size() ? &tasks_[task] : nullptr; }
  void note_root() { roots_++; }
  bool has_dependency(std::uint32_t task) const {
    return graph_->tasks[task].creator || !graph_->tasks[task].after.empty();
  }

  /// Returns a task that is not complete, although this one must wait for it.
  std::optional<std::uint32_t> missing_before(std::uint32_t task) {
    std::optional<std::uint32_t> creator = graph_->tasks[task].creator;
    while (creator && !is_needed(*creator)) creator = graph_->tasks[*creator].creator;
    if (creator && !is_complete(*creator)) return creator;
    for (const std::uint32_t before : graph_->tasks[task].after)
      if (const std::optional<std::uint32_t> missing = missing_within(before)) return missing;
    return std::nullopt;
  }

 private:
  /// A second root can get other results from the models, and then does not need what the first has created.
  bool is_needed(std::uint32_t task) const {
    return !graph_->tasks[task].is_contingent || (tasks_[task].is_created && roots_ <= 1);
  }
  bool is_complete(std::uint32_t task) const {
    return tasks_[task].is_completed || (tasks_[task].is_finished && !tasks_[task].is_failed);
  }

  /// Returns an incomplete task among this one and its descendants.
  std::optional<std::uint32_t> missing_within(std::uint32_t first) {
    if (tasks_[first].is_closed) return std::nullopt;
    for (std::vector<std::uint32_t> open{first}; !open.empty();) {
      const std::uint32_t task = open.back();
      open.pop_back();
      if (tasks_[task].is_closed) continue;
      if (is_needed(task) && !is_complete(task)) return task;
      open.insert(open.end(), tasks_[task].creates.begin(), tasks_[task].creates.end());
    }
    tasks_[first].is_closed = true;
    return std::nullopt;
  }

  std::shared_ptr<const JobGraph> graph_;
  std::vector<Task> tasks_;
  std::uint32_t roots_ = 0;  ///< The number of times that a root has begun the job.
};

class TaskPrecedence final : public Checker {
 public:
  TaskPrecedence(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<JobSubmitted, JobStarted, JobAccepted, JobStopped, MemberJoined, TaskCreated, TaskStarted,
                         TaskFinished, TaskSettled>(kind);
  }

  void observe(const Event& event) override {
    if (!starts_.empty() && event.time > starts_.front().place.time) judge_starts();

    const bool is_honest = roster_.truthful(event.agent);
    const auto on_submitted = [&](const JobSubmitted& job) {
      if (is_honest && job.graph) jobs_.try_emplace(job.job, job.graph);
    };
    const auto on_begun = [&](const JobStarted& job) {
      note_manager(event.agent);
      if (const auto known = jobs_.find(job.job); known != jobs_.end()) known->second.note_root();
    };
    const auto on_joined = [&](const MemberJoined& joined) {
      note_manager(joined.manager);
      if (joined.reports > 0) note_manager(event.agent);
    };
    dispatch_to(*event.record, on_submitted, on_begun, on_joined);

    dispatch<TaskCreated, TaskStarted, TaskFinished, TaskSettled>(*event.record, [&](const auto& record) {
      const auto job = jobs_.find(record.job);
      if (GraphProgress::Task* task = job == jobs_.end() ? nullptr : job->second.find(record.task))
        on_task(event, record, *task);
    });
    dispatch<JobAccepted, JobStopped>(*event.record, [&](const auto& job) {
      if (is_honest && starts_.empty()) jobs_.erase(job.job);
    });
  }

  Verdict conclude(const RunEnd&) override {
    judge_starts();
    if (violation_) return violation_.verdict(cases_.held + 1);
    if (cases_.held == 0) return {false, "no task that depends on another was judged", 0};
    return {.detail = fmt::format("{} started after their predecessors", counted(cases_.held, "task")),
            .judged = cases_.held,
            .cases = cases_};
  }

 private:
  struct TaskStart {
    std::uint64_t job;
    std::uint32_t task;
    AgentId worker;
    EventPlace place;
  };

  bool is_byzantine(AgentId id) const { return index(id) < roster_.size() && !roster_.truthful(id); }
  void note_manager(AgentId id) {
    byzantine_manager_since_ = std::min(byzantine_manager_since_, roster_.byzantine_since(id));
  }

  static void on_task(const Event&, const TaskCreated&, GraphProgress::Task& task) { task.is_created = true; }
  static void on_task(const Event&, const TaskFinished&, GraphProgress::Task& task) { task.is_finished = true; }
  void on_task(const Event& event, const TaskStarted& started, GraphProgress::Task& task) {
    note_manager(started.manager);
    note_start({started.job, started.task, event.agent, event}, task);
  }
  /// A result also shows a start, so a protocol that emits no TaskStarted is still checked.
  void on_task(const Event& event, const TaskSettled& settled, GraphProgress::Task& task) {
    bool& is_settled = settled.completed ? task.is_completed : task.is_failed;
    is_settled = true;
    const AgentId worker = index(settled.worker) < roster_.size() ? settled.worker : event.agent;
    if (settled.completed) note_start({settled.job, settled.task, worker, event}, task);
  }

  void note_start(const TaskStart& start, GraphProgress::Task& task) {
    if (is_byzantine(start.worker) || std::exchange(task.is_started, true)) return;
    if (jobs_.at(start.job).has_dependency(start.task)) starts_.push_back(start);
  }

  /// The events of one instant are ordered by agent and not by cause, so a start is judged after its instant.
  void judge_starts() {
    for (const TaskStart& start : std::exchange(starts_, {})) {
      const std::optional<std::uint32_t> missing = jobs_.at(start.job).missing_before(start.task);
      if (!missing || byzantine_manager_since_ <= start.place.time ||
          roster_.byzantine_since(owner_of_job(start.job)) <= start.place.time) {
        if (missing) {
          cases_.excused++;
        } else {
          cases_.held++;
        }
        continue;
      }
      violation_.note(fmt::format("{} had started task {} of {} at {:.6f} s, before task {} was complete",
                                  roster_.name(start.worker), start.task, job_name(roster_, start.job),
                                  seconds(start.place.time), *missing),
                      {{start.worker}, {{"job", start.job}}, {start.place}});
    }
  }

  const Roster& roster_;
  std::map<std::uint64_t, GraphProgress> jobs_;  ///< The open jobs that have dependencies.
  std::vector<TaskStart> starts_;                ///< The starts of the latest instant.
  Time byzantine_manager_since_ = kNever;
  CaseCounts cases_;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<TaskPrecedence>(
    {.name = "task_precedence",
     .family = "hierarchy",
     .summary = "no task starts before its predecessors are complete",
     .about = "A case is the first start of a task that has a predecessor or a creator, by an honest worker. The "
              "graph comes from `job_owner`. Completions come from `task_finished` or `task_settled`. Early starts are "
              "excused once a Byzantine member has managed others.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

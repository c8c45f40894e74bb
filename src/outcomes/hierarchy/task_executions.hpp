// The executions of tasks, as an auxiliary kind of work. A task is executed again after a failure or a timeout.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "observe/work_account.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

class TaskExecutions {
 public:
  /// Borrows both.
  TaskExecutions(const Roster& roster, const FaultTimeline& faults)
      : roster_(roster),
        account_(
            {.name = "tasks",
             .definition = "an execution of a task by an honest member, completed if it is the first to finish the "
                           "task; it fails if it finishes later, is started again, or loses its member or its job",
             .role = WorkRole::auxiliary},
            faults, [this](Time, const WorkAccount::Visit& visit) { list_units(visit); }) {}

  void observe(const Event& event) {
    const FaultEffect effect = fault_effect(event);
    if (effect == FaultEffect::crashed || effect == FaultEffect::host_off) return interrupt(event);
    if (event.kind != EventKind::emitted || !roster_.truthful(event.agent)) return;
    if (const auto* started = event.record->as<TaskStarted>()) {
      on_started(event, {started->job, started->task});
    } else if (const auto* finished = event.record->as<TaskFinished>()) {
      const Task task{finished->job, finished->task};
      if (const auto running = running_[event.agent].extract(task))
        units_[running.mapped()].end(event.time, finished_.insert(task).second);
    } else if (const auto* accepted = event.record->as<JobAccepted>()) {
      jobs_ended_.try_emplace(accepted->job, event.time);
    }
  }

  const WorkAccount& account() const { return account_; }

 private:
  using Task = std::pair<std::uint64_t, std::uint32_t>;  ///< the job, and the task in it

  void on_started(const Event& event, const Task& task) {
    const auto [running, first] = running_[event.agent].try_emplace(task);
    if (!first) fail(running->second, event.time);
    running->second = units_.size();
    units_.push_back({.owner = event.agent,
                      .number = task.first,
                      .part = task.second,
                      .offered = event.time,
                      .started = event.time});
  }

  /// An execution that outlasts the crash can still finish.
  void interrupt(const Event& event) {
    for (const auto& [task, position] : running_[event.agent]) fail(position, event.time);
  }

  void fail(std::size_t position, Time at) {
    if (units_[position].state == WorkState::open) units_[position].end(at, false);
  }

  void list_units(const WorkAccount::Visit& visit) const {
    for (WorkUnit unit : units_) {
      if (const auto job = jobs_ended_.find(unit.number); unit.state == WorkState::open && job != jobs_ended_.end())
        unit.end(std::max(unit.started, job->second), false);
      visit(unit);
    }
  }

  const Roster& roster_;
  std::deque<WorkUnit> units_;
  std::map<AgentId, std::map<Task, std::size_t>> running_;  ///< positions in units_
  std::set<Task> finished_;
  std::map<std::uint64_t, Time> jobs_ended_;
  WorkAccount account_;
};

}  // namespace conclave

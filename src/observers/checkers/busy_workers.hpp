// Which workers execute a task. A long task gives no completion for a while, although its system still serves.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "core/faults/agent_excuses.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

class BusyWorkers {
 public:
  /// Borrows the timeline.
  explicit BusyWorkers(const FaultTimeline& faults) : faults_(&faults) {}

  void begin_task(const Event& event) {
    Worker& worker = workers_[event.agent];
    if (faults_->lost_inputs(event.agent, {worker.last_begin, event.time})) worker.tasks = 0;
    worker = {worker.tasks + 1, event.time, event.time};
  }
  void end_task(const Event& event) {
    if (Worker& worker = workers_[event.agent]; worker.tasks > 0) worker.tasks--;
    note_activity(event.agent, event.time);
  }
  /// Takes a step towards a task, such as a bid for it.
  void note_activity(AgentId worker, Time at) { workers_[worker].last_activity = at; }

  /// Requires the events up to `end`.
  bool any(Time end) const {
    return std::ranges::any_of(workers_, [&](const auto& entry) {
      const auto& [id, worker] = entry;
      return worker.tasks > 0 && is_available(id, end) && !faults_->lost_inputs(id, {worker.last_begin, end});
    });
  }

  /// True if a worker executes a task now, or is still available and has been idle for at most this long.
  bool any_lately(Time now, Duration idle_most) const {
    return any(now) || std::ranges::any_of(workers_, [&](const auto& entry) {
             return now - entry.second.last_activity <= idle_most && is_available(entry.first, now);
           });
  }

 private:
  struct Worker {
    std::uint64_t tasks = 0;
    Time last_begin{};
    Time last_activity{};
  };

  bool is_available(AgentId id, Time at) const {
    return !AgentExcuses(faults_->roster()).for_event(id, at) && !faults_->down(id, at);
  }

  const FaultTimeline* faults_;
  std::map<AgentId, Worker> workers_;
};

}  // namespace conclave

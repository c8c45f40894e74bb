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
    worker = {worker.tasks + 1, event.time};
  }
  void end_task(const Event& event) {
    if (Worker& worker = workers_[event.agent]; worker.tasks > 0) worker.tasks--;
  }

  /// Requires the events up to `end`.
  bool any(Time end) const {
    return std::ranges::any_of(workers_, [&](const auto& entry) {
      const auto& [id, worker] = entry;
      return worker.tasks > 0 && !AgentExcuses(faults_->roster()).for_event(id, end) && !faults_->down(id, end) &&
             !faults_->lost_inputs(id, {worker.last_begin, end});
    });
  }

 private:
  struct Worker {
    std::uint64_t tasks = 0;
    Time last_begin{};
  };

  const FaultTimeline* faults_;
  std::map<AgentId, Worker> workers_;
};

}  // namespace conclave

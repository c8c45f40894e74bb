// Which workers execute a task. A long task gives no completion for a while, although its system still serves.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/faults/agent_excuses.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/agent_pages.hpp"

namespace conclave {

class BusyWorkers {
 public:
  /// Borrows the timeline.
  explicit BusyWorkers(const FaultTimeline& faults) : faults_(&faults) {}

  void begin_task(const Event& event) {
    Worker& worker = find_or_add(event.agent);
    if (faults_->lost_inputs(event.agent, {worker.last_begin, event.time})) worker.tasks = 0;
    worker = {worker.id, worker.tasks + 1, event.time, event.time};
  }
  void end_task(const Event& event) {
    if (Worker& worker = find_or_add(event.agent); worker.tasks > 0) worker.tasks--;
    note_activity(event.agent, event.time);
  }
  /// Takes a step towards a task, such as a bid for it.
  void note_activity(AgentId worker, Time at) { find_or_add(worker).last_activity = at; }

  /// Requires the events up to `end`.
  bool any(Time end) const {
    return std::ranges::any_of(workers_, [&](const Worker& worker) {
      return worker.tasks > 0 && is_available(worker.id, end) &&
             !faults_->lost_inputs(worker.id, {worker.last_begin, end});
    });
  }

  /// True if a worker executes a task now, or is still available and has been idle for at most this long.
  bool any_lately(Time now, Duration idle_most) const {
    return any(now) || std::ranges::any_of(workers_, [&](const Worker& worker) {
             return now - worker.last_activity <= idle_most && is_available(worker.id, now);
           });
  }

 private:
  struct Worker {
    AgentId id = kNobody;
    std::uint64_t tasks = 0;
    Time last_begin{};
    Time last_activity{};
  };

  Worker& find_or_add(AgentId id) {
    std::uint32_t& number = numbers_[id];
    if (number == 0) {
      workers_.push_back({.id = id});
      number = static_cast<std::uint32_t>(workers_.size());
    }
    return workers_[number - 1];
  }

  bool is_available(AgentId id, Time at) const {
    return !AgentExcuses(faults_->roster()).for_event(id, at) && !faults_->down(id, at);
  }

  const FaultTimeline* faults_;
  std::vector<Worker> workers_;
  AgentPages<std::uint32_t> numbers_;  ///< The position of each worker in `workers_`, counted from 1.
};

}  // namespace conclave

// The executions that workers have begun and not yet ended. A crash or an outage destroys those of its agent: a worker
// that returns with its state begins them again, and reports that.
#pragma once

#include <compare>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "observe/fault_timeline.hpp"

namespace conclave {

class RunningExecutions {
 public:
  struct Task {
    std::uint64_t owner = 0;  ///< The job or the auctioneer that numbers the task.
    std::uint64_t number = 0;
    auto operator<=>(const Task&) const = default;
  };

  void begin(AgentId worker, Task task) { running_.emplace(worker, task); }
  /// Ignores a task that the worker does not execute.
  void end(AgentId worker, Task task) { running_.erase({worker, task}); }
  /// Takes any event, and returns the tasks whose executions it has destroyed.
  std::vector<Task> apply_fault(const Event& event);

  /// Returns the tasks whose workers are neither paused nor excused at this time. Requires the events until then.
  std::set<Task> advancing(const FaultTimeline& faults, Time at) const;

 private:
  std::set<std::pair<AgentId, Task>> running_;
};

}  // namespace conclave

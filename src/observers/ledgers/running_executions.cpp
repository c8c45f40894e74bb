#include "observers/ledgers/running_executions.hpp"

#include "core/faults/agent_excuses.hpp"
#include "core/faults/fault_events.hpp"

namespace conclave {

std::vector<RunningExecutions::Task> RunningExecutions::apply_fault(const Event& event) {
  std::vector<Task> lost;
  const FaultEffect effect = fault_effect(event);
  if (effect != FaultEffect::crashed && effect != FaultEffect::host_off) return lost;

  auto next = running_.lower_bound({event.agent, Task()});
  while (next != running_.end() && next->first == event.agent) {
    lost.push_back(next->second);
    next = running_.erase(next);
  }
  return lost;
}

std::set<RunningExecutions::Task> RunningExecutions::advancing(const FaultTimeline& faults, Time at) const {
  const AgentExcuses excuses(faults.roster());
  std::set<Task> tasks;
  for (const auto& [worker, task] : running_)
    if (!faults.down(worker, at) && !excuses.for_event(worker, at)) tasks.insert(task);
  return tasks;
}

}  // namespace conclave

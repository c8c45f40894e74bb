#include "protocols/hierarchy/team/detail/running_tasks.hpp"

#include <algorithm>
#include <tuple>

namespace conclave {

namespace {

std::vector<TaskName> first_delivered_tasks(const TaskAssignments& given, std::int64_t cores) {
  std::vector<const TaskAssignment*> open;
  for (const auto& [name, task] : given)
    if (task.is_delivered() && !task.finished) open.push_back(&task);
  std::ranges::sort(open, {},
                    [](const TaskAssignment* task) { return std::tie(task->delivery, task->due, task->order->name); });

  std::vector<TaskName> names;
  for (const TaskAssignment* task : open) {
    cores -= details_of(task->order->task).cores;
    if (cores >= 0) names.push_back(task->order->name);
  }
  return names;
}

}  // namespace

void RunningTasks::note_heartbeat(Time now, const HierarchyBeat& beat) {
  heard_ = now;
  if (beat.sent < listed_at_) return;
  listed_at_ = beat.sent;
  listed_ = beat.running;
}

std::vector<TaskName> RunningTasks::among(const TaskAssignments& given, std::int64_t cores, Time given_by) const {
  std::vector<TaskName> names = listed_ ? *listed_ : first_delivered_tasks(given, cores);
  std::erase_if(names, [&](TaskName name) {
    const auto task = given.find(name);
    return task == given.end() || task->second.finished || task->second.redundant || task->second.since > given_by;
  });
  std::ranges::sort(names);
  return names;
}

}  // namespace conclave

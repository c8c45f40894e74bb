#include "protocols/hierarchy/team/task_progress.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>

namespace conclave {

std::map<TaskName, AssignmentProgress> progress_of(const Team& team, Time now) {
  std::map<TaskName, AssignmentProgress> all;
  for (const auto& [agent, subordinate] : team.subordinates().all())
    for (const auto& [name, given] : subordinate.record.given) {
      const Duration left = given.left(now);
      all[name] = {given.worker, left * given.slots, left < given.takes ? seconds(left) / seconds(given.takes) : 1};
    }
  return all;
}

std::vector<TaskName> running_tasks(const Team& team, AgentId worker, Time given_by) {
  const Subordinate& subordinate = team.subordinates().at(worker);
  if (subordinate.is_team()) return {};

  // The tasks that it has from another manager, or has kept too long, came before those that it is given now.
  const Subordinate::Record& record = subordinate.record;
  const auto is_older = [&](TaskName name) { return !record.given.contains(name) && !record.overdue.contains(name); };
  const std::int64_t older =
      std::ssize(record.overdue) + std::ranges::count_if(subordinate.history.inherited, is_older);
  const std::int64_t cores = team.estimates().workforce().cores(worker);
  return subordinate.history.running.among(record.given.tasks(), cores - older, given_by);
}

}  // namespace conclave

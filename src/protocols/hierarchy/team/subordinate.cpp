#include "protocols/hierarchy/team/subordinate.hpp"

namespace conclave {

std::optional<Reservation> Subordinate::reservation_for(const WorkerResources& needs, Time now) const {
  if (!accepts_tasks()) return std::nullopt;

  Reservation::Running running;
  for (const auto& [name, given] : record.given) running.emplace(given.due, resources_for(*given.order));
  // The manager has no estimates for the tasks from an earlier organisation.
  if (branch.hidden_cores > 0) running.emplace(now, WorkerResources{.cores = branch.hidden_cores});
  return Reservation::earliest(needs, free_resources(), running, now);
}

Duration Subordinate::work_around(const TaskAssignment& given) const {
  const std::uint32_t able =
      needs_role(*given.order) ? count_of_kind(branch.cores_by_kind, given.order->task.kind) : branch.cores;
  return std::max(given.takes, record.given.work_since(given) / std::max<std::int64_t>(1, able));
}

}  // namespace conclave

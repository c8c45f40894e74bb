#include "observers/checkers/hierarchy/role_change_audit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/estimate.hpp"
#include "core/faults/fault_events.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

bool RoleChangeAudit::reads_record(const RecordType& kind) {
  return is_kind_among<FaultInjected, ProfileDeclared, RoleChanged, TaskStarted, TaskResumed, TaskFinished, TaskStopped,
                       TaskPreempted>(kind);
}

std::string RoleChangeAudit::observe(const Event& event) {
  if (event.kind != EventKind::emitted || event.record->as<FaultInjected>()) {
    workers_.erase(event.agent);  // its tasks may have ended without an event
    return {};
  }
  if (event.record->as<ProfileDeclared>()) profiles_[event.agent] = event.record;
  if (const auto* change = event.record->as<RoleChanged>()) return on_change(event.agent, *change);

  const auto known = workers_.find(event.agent);
  if (known == workers_.end()) return {};
  Worker& worker = known->second;
  dispatch<TaskFinished, TaskStopped, TaskPreempted>(*event.record, [&](const auto& ended) {
    std::erase_if(worker.taken_for, [&](const auto& each) { return each.second == Task(ended.job, ended.task); });
  });

  std::string problem;
  dispatch<TaskStarted, TaskResumed>(*event.record, [&](const auto& started) {
    const std::optional<Task> announced = std::exchange(worker.announced, std::nullopt);
    if (announced && *announced != Task(started.job, started.task))
      problem = fmt::format("has changed its role for task {}, but starts task {}", announced->second, started.task);
  });
  return problem;
}

std::string RoleChangeAudit::on_change(AgentId agent, const RoleChanged& change) {
  Worker& worker = workers_[agent];
  if (worker.announced) return fmt::format("takes the role `{}` before it has worked in its last one", change.role);
  for (const std::string& role : change.dropped)
    if (const auto running = worker.taken_for.find(role); running != worker.taken_for.end())
      return fmt::format("gives up the role `{}` while it runs task {}", role, running->second.second);

  worker.announced = worker.taken_for[change.role] = Task(change.job, change.task);
  return check_limits(agent, change);
}

std::string RoleChangeAudit::check_limits(AgentId agent, const RoleChanged& change) const {
  const Group& group = roster_.group_of(agent);
  const Value* options = estimate_.options(group.name, group.protocol);
  const Value* roles = options ? options->find("roles") : nullptr;
  if (!roles || !profiles_.contains(agent)) return {};
  if (!option_in<bool>(options, "switch_roles").value_or(true)) return "changes its role without `switch_roles`";

  const ProfileDeclared& profile = *profiles_.at(agent)->as<ProfileDeclared>();
  if (change.kept.size() >= profile.roles_max)
    return fmt::format("holds {}, where {} are the most", counted(change.kept.size() + 1, "role"), profile.roles_max);

  const auto holds = [&](const std::string& role) {
    return role == change.role || std::ranges::count(change.kept, role) > 0;
  };
  std::vector<std::uint32_t> left = profile.capacity;
  for (std::size_t kind = 0; kind < roles->items.size(); kind++) {
    const Value* role = &roles->items[kind];
    const std::string skill = option_in<std::string>(role, "skill").value_or("");
    if (!holds(skill)) continue;

    const std::uint32_t least = option_in<std::uint32_t>(role, "least").value_or(0);
    const std::uint32_t ability = kind + 1 < profile.abilities.size() ? profile.abilities[kind + 1] : 0;
    if (ability < least) return fmt::format("holds `{}` with the ability {}, below {}", skill, ability, least);

    const auto excluded = option_in<std::vector<std::string>>(role, "excludes");
    if (excluded && std::ranges::any_of(*excluded, holds))
      return fmt::format("holds `{}` beside a role that it excludes", skill);

    const auto demand = option_in<std::vector<std::uint32_t>>(role, "demand").value_or(std::vector<std::uint32_t>());
    for (std::size_t resource = 0; resource < demand.size(); resource++) {
      if (resource >= left.size() || left[resource] < demand[resource])
        return fmt::format("holds `{}`, for which it has too little of resource {}", skill, resource);
      left[resource] -= demand[resource];
    }
  }
  return {};
}

}  // namespace conclave

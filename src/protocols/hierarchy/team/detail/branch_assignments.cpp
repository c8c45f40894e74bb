#include "protocols/hierarchy/team/detail/branch_assignments.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

void BranchAssignments::assign(TaskAssignment assignment) {
  const TaskName name = assignment.order->name;
  CONCLAVE_ASSERT(!tasks_.contains(name));
  assignment.ended_work_at_start = ended_work_;
  assigned_work_ += assignment.takes;
  count(assignment.order->task, Change::add);
  tasks_.emplace(name, std::move(assignment));
}

BranchAssignments::iterator BranchAssignments::remove(iterator assignment) {
  count(assignment->second.order->task, Change::subtract);
  ended_work_ += assignment->second.takes;
  return tasks_.erase(assignment);
}

void BranchAssignments::carry_over() {
  for (auto& [name, assignment] : tasks_) assignment.plan_outdated = true;
}

void BranchAssignments::restart_deadlines(Time now, std::uint64_t ended_bytes, TaskAssignments& overdue) {
  assigned_work_ = ended_work_ = {};
  for (TaskAssignments* assignments : {&overdue, &tasks_})
    for (auto& [name, assignment] : *assignments) {
      assignment.since = std::max(assignment.since, now);
      assignment.ended_work_at_start = {};
      assigned_work_ += assignment.takes;
    }
  for (auto& [name, assignment] : tasks_) assignment.ended_bytes_at_start = ended_bytes;
}

std::uint64_t BranchAssignments::cores_from(std::uint32_t priority, std::uint32_t kind) const {
  if (priority == 0) return kind == kNoSkill ? cores_ : cores_of_kind(kind);
  std::uint64_t total = 0;
  for (auto each = by_priority_.lower_bound({priority, 0}); each != by_priority_.end(); ++each)
    if (kind == kNoSkill || each->first.second == kind) total += each->second;
  return total;
}

void BranchAssignments::count(const JobTask& task, Change change) {
  constexpr std::uint32_t kKindsWithRoles = 32;
  const TaskDetails& details = details_of(task);
  const auto apply = [&](std::uint64_t& total) {
    CONCLAVE_ASSERT(change == Change::add || total >= details.cores);
    total = change == Change::add ? total + details.cores : total - details.cores;
  };

  apply(cores_);
  memory_ = change == Change::add ? memory_ + details.memory : memory_ - details.memory;
  if (details.priority > 0) apply(by_priority_[{details.priority, task.kind}]);
  if (task.kind >= kKindsWithRoles) return;
  if (task.kind >= by_kind_.size()) by_kind_.resize(task.kind + 1);
  apply(by_kind_[task.kind]);
}

}  // namespace conclave

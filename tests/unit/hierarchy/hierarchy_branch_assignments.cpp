#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/team/detail/branch_assignments.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

TaskAssignment assignment_of_one_second(std::uint32_t task, std::uint32_t kind = 0, const TaskDetails& details = {}) {
  return {.order = share(HierarchyDelegate{.name = {1, task}, .task = {.kind = kind, .details = details}}),
          .takes = 1s};
}

}  // namespace

TEST_CASE("branch assignments: cores are counted by kind and by priority, also across a reorganisation") {
  BranchAssignments branch;
  branch.assign(assignment_of_one_second(0));
  branch.assign(assignment_of_one_second(1, 0, {.priority = 1, .cores = 2}));
  branch.assign(assignment_of_one_second(2, 1, {.priority = 2, .cores = 4}));
  CHECK(branch.cores_from(0, kNoSkill) == 7);
  CHECK(branch.cores_from(0, 0) == 3);
  CHECK(branch.cores_from(1, kNoSkill) == 6);
  CHECK(branch.cores_from(1, 0) == 2);
  branch.carry_over();
  branch.remove(branch.find({1, 1}));
  CHECK(branch.cores() == 5);
  CHECK(branch.cores_from(1, 0) == 0);
  CHECK(branch.at({1, 0}).plan_outdated);
}

TEST_CASE("branch assignments: only concurrent work can delay a task, and a changed branch begins anew") {
  BranchAssignments branch;
  for (const std::uint32_t task : {0U, 1U, 2U}) branch.assign(assignment_of_one_second(task));
  branch.remove(branch.remove(branch.begin()));
  branch.assign(assignment_of_one_second(3));
  CHECK(branch.work_since(branch.at({1, 2})) == 4s);
  CHECK(branch.work_since(branch.at({1, 3})) == 2s);

  TaskAssignments overdue;
  overdue[{1, 0}] = assignment_of_one_second(0);
  branch.restart_deadlines(Time(9s), 0, overdue);
  CHECK(branch.work_since(branch.at({1, 3})) == 3s);
  CHECK(overdue.at({1, 0}).since == Time(9s));
}

}  // namespace conclave

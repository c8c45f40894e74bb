#include <doctest/doctest.h>

#include <cstdint>

#include "protocols/hierarchy/team/detail/deadline_model.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

constexpr Bandwidth kMegabytePerSecond{8'000'000};

/// Assigns and delivers a task of job 1 that is expected to take 1 s.
TaskAssignment assign_for_one_second(DeadlineModel& model, std::uint32_t number, const JobTask& task) {
  TaskAssignment assignment{.order = share(HierarchyDelegate{.name = {1, number}, .task = task}),
                            .ended_bytes_at_start = model.ended_bytes(),
                            .takes = 1s,
                            .unsent = false};
  model.note_assigned(assignment);
  return assignment;
}

}  // namespace

TEST_CASE("deadline model: a task is overdue by the mean overrun, and an offence only by the largest") {
  DeadlineModel model(kMegabytePerSecond);
  const TaskAssignment open = assign_for_one_second(model, 0, {.flops = 100});
  CHECK(model.overdue_after(open, {}, 1s, 0, 0s) == 3s);
  CHECK(model.overdue_after(open, {}, 1s, 0, 5s) == 5s);
  model.note_completed(assign_for_one_second(model, 1, {.flops = 100, .actual_flops = 100}), 1s);
  model.note_completed(assign_for_one_second(model, 2, {.flops = 100, .actual_flops = 300}), 3s);
  CHECK(model.overdue_after(open, {}, 1s, 0, 0s) == 6s);
  CHECK(model.offence_after(open, {}, 1s, 1, 0s) == 9s);
  CHECK(model.offence_after(open, {.is_team = true, .speed_ratio = 4}, 1s, 2, 0s) == 72s);
}

TEST_CASE("deadline model: data get the time of all concurrent tasks on the slowest link") {
  DeadlineModel model(kMegabytePerSecond);
  model.note_organisation({OrgNode{}, OrgNode{.link = 4'000'000}, OrgNode{.link = 0}});
  model.note_ended(assign_for_one_second(model, 0, {.bytes = 50'000'000}));
  const TaskAssignment open = assign_for_one_second(model, 1, {.bytes = 1'000'000});
  CHECK(model.data_allowance(open, {}) == 2s);
  model.note_ended(assign_for_one_second(model, 2, {.bytes = 2'000'000}));
  CHECK(model.data_allowance(open, {}) == 6s);
  CHECK(model.data_allowance(open, {.is_team = true}) == 18s);
}

TEST_CASE("deadline model: an overdue task without a bound has an unknown size until its first result") {
  DeadlineModel model(kMegabytePerSecond);
  const TaskAssignment bounded = assign_for_one_second(model, 0, {.uncertainty = 1000});
  const TaskAssignment unbounded = assign_for_one_second(model, 1, {.uncertainty = 1001});
  model.note_overdue(bounded), model.note_overdue(unbounded);
  CHECK_FALSE(model.is_overdue_with_unknown_size(*bounded.order));
  CHECK(model.is_overdue_with_unknown_size(*unbounded.order));
  model.note_result({1, 1}, 40s);
  CHECK_FALSE(model.is_overdue_with_unknown_size(*unbounded.order));
  CHECK(model.longest_task() == 40s);
}

}  // namespace conclave

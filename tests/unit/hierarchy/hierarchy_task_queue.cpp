#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/team/detail/task_queue.hpp"

namespace conclave {
namespace {

using TaskNumbers = std::vector<std::uint32_t>;

/// A task of job 1. Without other properties, such tasks wait in the order of their numbers.
HierarchyDelegate waiting_task(std::uint32_t task, std::uint32_t kind = 0) {
  HierarchyDelegate order;
  order.name = {1, task};
  order.task.kind = kind;
  return order;
}

TaskNumbers task_numbers(const std::vector<OrderPtr>& orders) {
  TaskNumbers numbers;
  for (const OrderPtr& order : orders) numbers.push_back(order->name.task);
  return numbers;
}

/// The tasks that one pass offers, if no worker can take those of `full_kind`.
TaskNumbers offered_in_pass(TaskQueue& queue, std::uint32_t full_kind) {
  TaskNumbers offered;
  TaskQueue::Pass pass(queue);
  while (pass.has_task()) {
    if (!pass.examine(false)) continue;
    offered.push_back(pass.order()->name.task);
    if (pass.order()->task.kind == full_kind) pass.skip_class();
    pass.leave();
  }
  pass.finish();
  return offered;
}

}  // namespace

TEST_CASE("task queue: priority goes before the turn of the job, and that before urgency") {
  std::vector<HierarchyDelegate> orders{waiting_task(0), waiting_task(1), waiting_task(2), waiting_task(3)};
  orders[0].position = OrderPosition{.turn = 1}, orders[0].urgency = 9;
  orders[2].urgency = 1;
  orders[3].position = OrderPosition{.turn = 2}, orders[3].task.details = TaskDetails{.priority = 1};
  TaskQueue queue;
  for (HierarchyDelegate& order : orders) queue.add(share(std::move(order)));
  CHECK(task_numbers(queue.take_all()) == TaskNumbers{3, 2, 1, 0});
  CHECK(queue.empty());
}

TEST_CASE("task queue: wanted tasks are taken from either end, and the others stay") {
  TaskQueue queue;
  for (std::uint32_t task = 0; task < 9; task++) queue.add(share(waiting_task(task)));
  const auto is_even = [](const HierarchyDelegate& order) { return order.name.task % 2 == 0; };
  CHECK(task_numbers(queue.take_first(is_even, 2)) == TaskNumbers{0, 2});
  CHECK(task_numbers(queue.take_last(is_even, 2)) == TaskNumbers{8, 6});
  CHECK(task_numbers(queue.take_all()) == TaskNumbers{1, 3, 4, 5, 7});
}

TEST_CASE("task queue: a pass omits the rest of a skipped class, but no task of another one") {
  TaskQueue queue;
  for (const std::uint32_t task : {0, 1, 2, 4, 6}) queue.add(share(waiting_task(task, 0)));
  queue.add(share(waiting_task(5, 1)));
  CHECK(offered_in_pass(queue, 0) == TaskNumbers{0, 5});
  queue.add(share(waiting_task(3, 1)));  // before the rank that the index has for its class
  CHECK(offered_in_pass(queue, 0) == TaskNumbers{0, 3, 5});
}

TEST_CASE("task queue: a paused task is offered only after its own incident") {
  TaskQueue queue;
  for (std::uint32_t task = 0; task < 3; task++) queue.add(share(waiting_task(task)));
  queue.pause({1, 0}, 7), queue.pause({1, 1}, 8);
  CHECK(offered_in_pass(queue, kNoSkill) == TaskNumbers{2});
  queue.end_pause(8);
  CHECK(offered_in_pass(queue, kNoSkill) == TaskNumbers{1, 2});
}

TEST_CASE("task queue: an open job loses its plan also for later tasks, and a new job keeps its own") {
  TaskQueue queue;
  const auto add_planned = [&](TaskName name) { queue.add(share(HierarchyDelegate{.name = name, .only = agent(4)})); };
  add_planned({1, 0});
  queue.drop_plans_of_jobs({TaskName{1, 0}});
  add_planned({1, 1}), add_planned({2, 0});
  std::vector<AgentId> planned;
  for (const OrderPtr& order : queue.take_all()) planned.push_back(order->only);
  CHECK(planned == std::vector<AgentId>{kNobody, kNobody, agent(4)});
}

}  // namespace conclave

// The states of the tasks in a manager's charge, with their copies and deadlines.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/hierarchy/team/deadline_checks.hpp"
#include "protocols/hierarchy/team/speculation.hpp"
#include "protocols/hierarchy/team/task_progress.hpp"
#include "unit/hierarchy/lone_manager.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

/// Gives task 0 to worker 1 and, once it is late, a copy to worker 2.
void double_first_task(LoneManager& manager) {
  manager.enqueue_first(1);
  manager.dispatch();
  manager.wait_until(5s);
  Outbox out;
  start_speculative_copies(manager.team, manager.view, {}, out);
  REQUIRE(LoneManager::orders_in(out) == LoneManager::Receivers{{0, 2}});
}

}  // namespace

TEST_CASE("team tasks: a task is in charge from its first order until its result") {
  LoneManager manager(1);
  const TeamTasks& tasks = manager.team.tasks();
  manager.enqueue_first(1);
  manager.dispatch();
  manager.enqueue_first(1);
  CHECK(tasks.queue().empty());
  CHECK(tasks.given() == 1);

  manager.wait_until(250ms);
  CHECK(progress_of(manager.team, manager.view.now).at(LoneManager::name(0)).left == 750ms);
  CHECK(manager.finish(0, 1));
  CHECK(tasks.held().empty());
  CHECK(tasks.given() == 0);
}

TEST_CASE("team tasks: a failed copy leaves the task to the other one") {
  LoneManager manager(2);
  double_first_task(manager);
  Outbox out;
  CHECK_FALSE(manager.finish(0, 1, out, false));
  CHECK(manager.team.tasks().doubled().empty());
  CHECK(manager.finish(0, 2, out));
  CHECK(out.effects().empty());
}

TEST_CASE("team tasks: a doubled task waits again only when both holders have left") {
  LoneManager manager(2);
  double_first_task(manager);
  manager.team.reset(manager.view, LoneManager::flat(1), {agent(1)});
  CHECK(manager.team.tasks().queue().empty());
  manager.team.reset(manager.view, LoneManager::flat(0), {});
  CHECK(manager.team.tasks().queue().size() == 1);
  CHECK(manager.team.tasks().given() == 0);
}

TEST_CASE("team tasks: only a task in charge is assigned, and it has one copy at most") {
  LoneManager manager(3);
  double_first_task(manager);
  TeamTasks& tasks = manager.team.tasks();
  CHECK_THROWS_AS(tasks.give(manager.view, agent(3), share(LoneManager::order(1)), {}), std::logic_error);
  CHECK_THROWS_AS(tasks.give_copy(manager.view, agent(3), share(LoneManager::order(0)), {}), std::logic_error);
  CHECK_THROWS_AS(tasks.give_up({share(LoneManager::order(0))}), std::logic_error);
}

TEST_CASE("team tasks: a reorganisation notices an assignment that has bypassed the count") {
  LoneManager manager(1);
  manager.team.subordinates().assign(agent(1), {.order = share(LoneManager::order(0))});
  CHECK_THROWS_AS(manager.team.reset(manager.view, LoneManager::flat(1), {}), std::logic_error);
}

TEST_CASE("team tasks: a task that goes again to the holder of its redundant copy replaces that copy") {
  LoneManager manager(2, {.recalls = false});
  double_first_task(manager);
  CHECK(manager.finish(0, 2));
  manager.team.subordinates().exclude(agent(2));
  manager.enqueue_first(1);
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 1}});
  CHECK(manager.team.tasks().given() == 1);
  CHECK(manager.subordinate(1).record.given.cores() == 1);

  CHECK(manager.finish(0, 1));
  CHECK(manager.team.tasks().given() == 0);
  CHECK(manager.team.tasks().held().empty());
}

TEST_CASE("team tasks: a subordinate that joins keeps the tasks that it has, and loses the others") {
  LoneManager manager(1);
  TeamTasks& tasks = manager.team.tasks();
  manager.enqueue_first(3);
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 1}, {1, 1}});

  manager.team.reset(manager.view, LoneManager::flat(1), {});
  tasks.note_joined(manager.view, agent(1), 1, {LoneManager::name(1), LoneManager::name(2), LoneManager::name(9)});
  REQUIRE(tasks.queue().size() == 1);
  CHECK(tasks.queue().last().name.task == 0);
  CHECK(tasks.held().size() == 4);

  // Neither the adopted task nor the inherited one needs an order.
  manager.enqueue(LoneManager::order(9));
  tasks.adopt_inherited(manager.view);
  CHECK(tasks.given() == 3);
  CHECK(manager.dispatch().empty());
}

TEST_CASE("team tasks: tasks that are taken back wait for the end of their incident") {
  LoneManager manager(1);
  manager.enqueue_first(2);
  manager.dispatch();
  CHECK(manager.team.tasks().take_back(manager.view, agent(1), 7).size() == 2);
  CHECK(manager.dispatch().empty());
  manager.team.tasks().end_pause(7);
  CHECK(manager.dispatch().size() == 2);
}

TEST_CASE("team tasks: the recall of a job empties the queue, and reaches each holder") {
  LoneManager manager(2, {.window = 1});
  manager.enqueue_first(3);
  manager.dispatch();
  Outbox out;
  manager.team.tasks().recall_job(manager.view, 1, {}, out);
  CHECK(LoneManager::listed_in<HierarchyRecall>(out) == LoneManager::Receivers{{0, 1}, {1, 2}});
  CHECK(manager.team.tasks().held().empty());
  CHECK(manager.team.tasks().queue().empty());
}

TEST_CASE("team tasks: an overdue task goes to another worker, and is an offence once nothing excuses it") {
  LoneManager manager(2, {.recalls = false});
  manager.enqueue_first(1);
  manager.dispatch();
  manager.wait_until(1500ms);
  requeue_overdue(manager.team, manager.view, agent(1), 1s);
  CHECK(manager.dispatch().empty());

  Outbox out;
  manager.wait_until(5s);
  requeue_overdue(manager.team, manager.view, agent(1), 1s);
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 2}});

  // Work for another manager excuses the delay so far.
  note_backlog(manager.team, Time(5s), agent(1), {LoneManager::name(0), LoneManager::name(9)});
  CHECK(recall_offences(manager.team, Time(5s), agent(1), 1s, 1, {}, out).empty());
  CHECK(recall_offences(manager.team, Time(100s), agent(1), 1s, 1, {}, out).size() == 1);
  CHECK(LoneManager::listed_in<HierarchyRecall>(out) == LoneManager::Receivers{{0, 1}});
}

TEST_CASE("team tasks: a disbanded team has no tasks, and can be formed again") {
  LoneManager manager(2);
  manager.enqueue_first(6);
  manager.dispatch();
  manager.team.disband();
  CHECK(manager.team.subordinates().empty());
  CHECK(manager.team.tasks().held().empty());

  manager.team.reset(manager.view, LoneManager::flat(1), {});
  manager.team.tasks().note_joined(manager.view, agent(1), 1, {});
  manager.enqueue_first(1);
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 1}});
}

}  // namespace conclave

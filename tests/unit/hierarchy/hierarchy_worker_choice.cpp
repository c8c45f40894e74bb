// The search for the best worker of one task.

#include <doctest/doctest.h>

#include <stdexcept>

#include "unit/hierarchy/lone_manager.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("worker choice: the fastest worker wins, unless it is excluded, lacks room, or another one is planned") {
  std::vector<OrgNode> nodes = LoneManager::flat(2);
  nodes[2].speed *= 10;
  LoneManager manager(nodes, {.window = 1});
  WorkerChoice& choice = manager.team.worker_choice();
  HierarchyDelegate order = LoneManager::order(1);
  CHECK(choice.soonest(manager.view, order, agent(2), false).worker == agent(1));

  manager.enqueue_first(1);
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 2}});
  CHECK(choice.choose(manager.view, order).worker == agent(2));
  CHECK(choice.soonest(manager.view, order, kNobody, true).worker == agent(1));

  order.only = agent(1);
  CHECK(choice.choose(manager.view, order).worker == agent(1));
}

TEST_CASE("worker choice: an opening counts the free cores of the branches that have been idle long enough") {
  std::vector<OrgNode> nodes = LoneManager::flat(2);
  nodes[2].cores = 4;
  LoneManager manager(nodes, {});
  const WorkerChoice& choice = manager.team.worker_choice();
  CHECK(choice.opening_for(manager.view, LoneManager::order(0), 0).cores == 5);
  CHECK(choice.opening_for(manager.view, LoneManager::order(0), 1).worker == kNobody);

  manager.team.subordinates().count_beat();
  const WorkerChoice::Opening wide = choice.opening_for(manager.view, LoneManager::order(0, 1, 2), 1);
  CHECK(wide.worker == agent(2));
  CHECK(wide.cores == 4);
}

TEST_CASE("worker choice: the subordinate that had room last is checked again") {
  LoneManager manager(2, {.window = 1});
  WorkerChoice& choice = manager.team.worker_choice();
  CHECK(choice.anybody_has_room(LoneManager::order(2)));
  manager.enqueue_first(2);
  manager.dispatch();
  CHECK_FALSE(choice.anybody_has_room(LoneManager::order(2)));
  manager.finish(1, 2);
  CHECK(choice.anybody_has_room(LoneManager::order(2)));
  CHECK_THROWS_AS(choice.ask_scheduler(manager.view, LoneManager::order(2)), std::logic_error);
}

}  // namespace conclave

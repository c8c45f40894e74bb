// The moves of waiting tasks to idle workers and to other teams.

#include <doctest/doctest.h>

#include "protocols/hierarchy/team/load.hpp"
#include "unit/hierarchy/lone_manager.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

/// Gives tasks 0 and 1 to worker 1, while worker 2 is away. That worker then joins, and is idle.
void overload_first_worker(LoneManager& manager) {
  manager.team.subordinates().exclude(agent(2));
  manager.enqueue_first(2);
  REQUIRE(manager.dispatch() == LoneManager::Receivers{{0, 1}, {1, 1}});
  manager.team.tasks().note_joined(manager.view, agent(2), 1, {});
}

/// Returns the tasks that the manager asks for at its next heartbeat.
LoneManager::Receivers reclaimed_at_next_beat(LoneManager& manager) {
  Outbox out;
  manager.view.now += 10ms;
  manager.team.rebalancer().balance(manager.view, {}, out);
  return LoneManager::listed_in<HierarchyReclaim>(out);
}

}  // namespace

TEST_CASE("rebalancer: a task moves to a worker that is idle at two heartbeats") {
  LoneManager manager(2);
  Rebalancer& rebalancer = manager.team.rebalancer();
  overload_first_worker(manager);
  CHECK(rebalancer.has_waiting());
  CHECK(rebalancer.idle_cores().cores == 1);
  CHECK_FALSE(rebalancer.note_returned(manager.view, agent(1), LoneManager::name(1)).handled);

  CHECK(reclaimed_at_next_beat(manager).empty());
  CHECK(reclaimed_at_next_beat(manager).contains(1));
  CHECK(reclaimed_at_next_beat(manager).empty());

  CHECK(rebalancer.note_returned(manager.view, agent(1), LoneManager::name(1)).handled);
  CHECK(manager.dispatch() == LoneManager::Receivers{{1, 2}});
  CHECK_FALSE(rebalancer.has_waiting());
}

TEST_CASE("rebalancer: pinned tasks stay") {
  LoneManager manager(2, {.rebalance = false});
  overload_first_worker(manager);
  for (int beat = 0; beat < 4; beat++) CHECK(reclaimed_at_next_beat(manager).empty());
}

TEST_CASE("rebalancer: a task that is reclaimed for a peer leaves the team as a loan") {
  LoneManager manager(2);
  Rebalancer& rebalancer = manager.team.rebalancer();
  overload_first_worker(manager);
  HierarchySteal steal;
  steal.idle_speed = LoneManager::kSpeed;
  const auto any_task = [](const HierarchyDelegate&) { return true; };
  Outbox out;
  CHECK(rebalancer.reclaim_for(manager.view, agent(5), steal, any_task, 4, out) == 1);

  const Rebalancer::Returned returned = rebalancer.note_returned(manager.view, agent(1), LoneManager::name(1));
  CHECK(returned.peer == agent(5));
  CHECK((manager.team.tasks().held() == std::vector{LoneManager::name(0)}));
}

TEST_CASE("rebalancer: a team with the skill gets the less urgent half of the queue") {
  LoneManager manager(1);
  Rebalancer& rebalancer = manager.team.rebalancer();
  manager.enqueue_first(6);
  manager.dispatch();
  const auto may_go = [](TaskName) { return true; };
  const auto whole = [](std::uint32_t) { return 1.0; };
  CHECK(rebalancer.give_away_half(0b10, may_go, whole).empty());

  const std::vector<OrderPtr> lent = rebalancer.give_away_half(0b01, may_go, whole);
  REQUIRE(lent.size() == 2);
  CHECK(lent.front()->name.task == 5);
  HierarchyLoad load;
  rebalancer.add_load(load);
  CHECK(load.cores == 4);
}

}  // namespace conclave

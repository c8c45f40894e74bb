// The transitions of a manager's subordinates, and the two caches that depend on them.

#include <doctest/doctest.h>

#include <stdexcept>

#include "protocols/hierarchy/team/load.hpp"
#include "unit/hierarchy/lone_manager.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("subordinates: a branch is summed up under its head") {
  std::vector<OrgNode> nodes = LoneManager::flat(4);
  nodes[1].skills = 0;
  nodes[2].parent = nodes[3].parent = 1;
  nodes[3].skills = 0b100;
  nodes[3].cores = 4;
  nodes[3].speed *= 2;
  const LoneManager manager(nodes, {});

  CHECK((manager.team.subordinates().agents() == std::vector{agent(1), agent(4)}));
  CHECK(manager.team.subordinates().cores() == 6);
  CHECK(manager.team.subordinates().skills() == 0b101);
  CHECK(manager.subordinate(1).branch.members == 3);
  CHECK(manager.subordinate(1).branch.speed_ratio == 2);
  CHECK(manager.subordinate(1).free_cores_for(LoneManager::order(0)) == 1);
  CHECK_FALSE(manager.subordinate(4).is_team());
}

TEST_CASE("subordinates: a reorganisation keeps the record, and the history only of an unchanged branch") {
  LoneManager manager(2);
  Subordinates& subordinates = manager.team.subordinates();
  manager.enqueue_first(2);
  manager.dispatch();
  HierarchyLoad load;
  load.cores = 3;
  CHECK(subordinates.note_load(agent(1), load, manager.team.tasks().in_charge()));

  manager.wait_until(5s);
  manager.team.reset(manager.view, LoneManager::flat(2), {agent(1)});
  CHECK(subordinates.joined(agent(1)));
  CHECK(manager.subordinate(1).assignment(LoneManager::name(0))->since == Time());
  CHECK_FALSE(manager.subordinate(1).hides_load());
  CHECK_FALSE(subordinates.all_joined());
  CHECK(subordinates.all_joined([](AgentId each) { return each == agent(2); }));
  CHECK(manager.subordinate(2).assignment(LoneManager::name(1))->since == Time(5s));
}

TEST_CASE("subordinates: a batch system learns of new assignments and exclusions, but not of a new window") {
  LoneManager manager(3, {.window = 1, .backfills = true});
  Subordinates& subordinates = manager.team.subordinates();
  CHECK(subordinates.take_changed().size() == 3);

  subordinates.note_window_change();
  subordinates.note_held(agent(3), {}, {});
  CHECK(subordinates.changed().empty());
  subordinates.assign(agent(1), {.order = share(LoneManager::order(0))});
  subordinates.exclude(agent(2));
  CHECK((subordinates.changed() == std::set{agent(1), agent(2)}));

  CHECK(LoneManager(3).team.subordinates().changed().empty());
}

TEST_CASE("subordinates: searches find a closed branch again once its overdue task is dropped") {
  LoneManager manager(1);
  Subordinates& subordinates = manager.team.subordinates();
  const auto best = [&] { return manager.team.worker_choice().choose(manager.view, LoneManager::order(1)).worker; };
  manager.enqueue_first(1);
  manager.dispatch();

  manager.team.tasks().take(manager.view, agent(1), LoneManager::name(0), Subordinates::Ending::overdue);
  CHECK(best() == kNobody);
  subordinates.drop_overdue(agent(1), {LoneManager::name(0)});
  CHECK(best() == agent(1));

  CHECK_FALSE(manager.subordinate(1).accepts(LoneManager::name(0)));
  CHECK(subordinates.forgive(LoneManager::name(0)));
  CHECK(manager.subordinate(1).accepts(LoneManager::name(0)));
  CHECK_THROWS_AS(subordinates.unassign(agent(1), LoneManager::name(0), Subordinates::Ending::dropped),
                  std::logic_error);
}

TEST_CASE("subordinates: a reported load expires, and the branch then counts as idle") {
  LoneManager manager(1);
  Subordinates& subordinates = manager.team.subordinates();
  HierarchyLoad load;
  load.add(LoneManager::order(0).task);
  CHECK(subordinates.note_load(agent(1), load, {}));
  CHECK_FALSE(subordinates.note_load(agent(1), load, {}));

  for (int beat = 0; beat < 3; beat++) CHECK(subordinates.count_beat() == 0);
  CHECK(subordinates.count_beat() == 1);
  CHECK_FALSE(manager.subordinate(1).hides_load());
}

TEST_CASE("subordinates: an obsolete inherited task is recalled at the third heartbeat that lists it") {
  LoneManager manager(1);
  Outbox out;
  for (int beat = 0; beat < 3; beat++) {
    CHECK(out.effects().empty());
    manager.team.subordinates().note_held(agent(1), {LoneManager::name(7)}, {});
    manager.team.subordinates().recall_obsolete(
        agent(1), [](TaskName) { return true; }, {}, out);
  }
  CHECK(LoneManager::listed_in<HierarchyRecall>(out) == LoneManager::Receivers{{7, 1}});
}

}  // namespace conclave

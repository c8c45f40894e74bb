// The pass over the queue that fills the subordinates' windows.

#include <doctest/doctest.h>

#include <stdexcept>

#include "unit/hierarchy/lone_manager.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("window dispatcher: each worker gets one window of the most urgent tasks") {
  LoneManager manager(2);
  manager.enqueue_first(8);
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 1}, {1, 2}, {2, 1}, {3, 2}});
  CHECK(manager.dispatch().empty());
  manager.team.set_window(3);
  CHECK(manager.dispatch() == LoneManager::Receivers{{4, 1}, {5, 2}});
}

TEST_CASE("window dispatcher: tasks that wait for a fast worker leave no booking behind") {
  std::vector<OrgNode> nodes = LoneManager::flat(2);
  nodes[2].speed *= 10;
  LoneManager manager(nodes, {.window = 1});
  manager.enqueue_first(4);
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 2}});
  CHECK(manager.team.worker_choice().soonest(manager.view, LoneManager::order(1), kNobody, false).done == Time(200ms));
}

TEST_CASE("window dispatcher: a task without a worker is stranded, unless it fits the manager") {
  LoneManager manager(1, {.own_cores = 2});
  WindowDispatcher& dispatcher = manager.team.window_dispatcher();
  manager.enqueue(LoneManager::order(0, 1, 2));
  CHECK(manager.dispatch().empty());
  CHECK(manager.own.size() == 1);
  CHECK(manager.team.tasks().held().empty());
  CHECK_FALSE(dispatcher.take_stranded());

  manager.enqueue(LoneManager::order(1, 1, 3));
  manager.enqueue(LoneManager::order(2));
  CHECK(manager.dispatch() == LoneManager::Receivers{{2, 1}});
  CHECK(dispatcher.take_stranded());
  CHECK_FALSE(dispatcher.take_stranded());
  CHECK(manager.team.tasks().take_hopeless().size() == 1);
}

TEST_CASE("window dispatcher: it does not dispatch for a batch system") {
  LoneManager manager(1, {.window = 1, .backfills = true});
  Outbox out;
  CHECK_THROWS_AS(manager.team.window_dispatcher().dispatch(manager.view, {}, out), std::logic_error);
}

}  // namespace conclave

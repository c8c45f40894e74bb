// The pass over the queue under `backfill` and `elastic`.

#include <doctest/doctest.h>

#include "protocols/hierarchy/member/timer_names.hpp"
#include "unit/hierarchy/lone_manager.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("batch dispatcher: only a batch system has one") {
  CHECK_FALSE(LoneManager(1).team.batch_dispatcher());
  CHECK(LoneManager(1, {.window = 1, .backfills = true}).team.batch_dispatcher());
}

TEST_CASE("batch dispatcher: a later task starts early only if it does not delay the reserved one") {
  std::vector<OrgNode> nodes = LoneManager::flat(1);
  nodes[1].cores = 2;
  LoneManager manager(nodes, {.window = 1, .backfills = true});
  manager.enqueue(LoneManager::order(0, 5));
  manager.enqueue(LoneManager::order(1, 2, 2));
  manager.enqueue(LoneManager::order(2, 6));
  manager.enqueue(LoneManager::order(3, 4));
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 1}, {3, 1}});

  manager.wait_until(4s);
  manager.finish(3, 1);
  CHECK(manager.dispatch().empty());
  manager.wait_until(5s);
  manager.finish(0, 1);
  CHECK(manager.dispatch() == LoneManager::Receivers{{1, 1}});
}

TEST_CASE("batch dispatcher: a pool starts a worker for a waiting task, and stops it after its keep-alive") {
  LoneManager manager(3, {.window = 1, .elastic = ElasticSection{.least = 1, .start_up = 2s, .keep_alive = 3s}});
  BatchDispatcher& batch = *manager.team.batch_dispatcher();
  const auto fire = [&](Duration at, std::uint32_t timer) {
    Outbox out;
    manager.wait_until(at);
    batch.on_pool_timer({manager.view.now, {}, out}, {.name = timer, .id = 2});
  };
  manager.enqueue_first(2);
  CHECK(manager.dispatch() == LoneManager::Receivers{{0, 1}});
  CHECK(batch.start_up_waits(Time(500ms), LoneManager::flat(3)).at(agent(2)) == 1500ms);
  CHECK(batch.start_up_waits(Time(500ms), LoneManager::flat(3)).at(agent(3)) == 2s);

  fire(2s, MemberTimer::kStartUp);
  CHECK(manager.dispatch() == LoneManager::Receivers{{1, 2}});

  // A reorganisation does not change which workers are on.
  manager.team.reset(manager.view, LoneManager::flat(3), {agent(1), agent(2), agent(3)});
  CHECK(manager.subordinate(2).accepts_tasks());
  CHECK_FALSE(manager.subordinate(3).accepts_tasks());

  manager.finish(1, 2);
  manager.dispatch();
  fire(5s, MemberTimer::kKeepAlive);
  manager.dispatch();
  CHECK_FALSE(manager.subordinate(2).accepts_tasks());
}

}  // namespace conclave

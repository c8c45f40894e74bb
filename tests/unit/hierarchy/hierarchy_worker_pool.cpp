#include <doctest/doctest.h>

#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/team/detail/batch_index.hpp"
#include "protocols/hierarchy/team/detail/worker_pool.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("worker pool: a worker is ready after its start-up, and expires only while it is idle") {
  constexpr TimerKey kStarted{.name = MemberTimer::kStartUp, .id = 1}, kIdle{.name = MemberTimer::kKeepAlive, .id = 1};
  Outbox out;
  const WorkerPool::Step step{Time(1s), {}, out};
  WorkerPool pool({.start_up = 5s, .keep_alive = 20s});
  pool.add(step, agent(1), false);
  CHECK(pool.wait_for(agent(1), Time(3s)) == 5s);

  pool.start(step, agent(1));
  pool.on_timer(step, kIdle);
  CHECK(pool.wait_for(agent(1), Time(3s)) == 3s);
  pool.on_timer(step, kStarted);
  CHECK(pool.is_ready(agent(1)));

  pool.on_timer(step, kIdle);
  CHECK_FALSE(pool.has_expired(agent(1)));
  pool.note_idle(step, agent(1), true);
  pool.on_timer(step, kIdle);
  CHECK(pool.has_expired(agent(1)));
  pool.note_idle(step, agent(1), false);
  CHECK_FALSE(pool.has_expired(agent(1)));

  pool.remove_if(step, [](AgentId) { return true; });
  CHECK_FALSE(pool.is_on(agent(1)));
}

TEST_CASE("batch index: a worker is listed by its latest standing") {
  using Workers = std::set<AgentId>;
  BatchIndex workers;
  workers.file(agent(1), {.has_room = true, .is_on = false, .accepts_tasks = false});
  workers.file(agent(2), {.has_room = true, .is_on = true, .accepts_tasks = true});
  workers.file(agent(3), {.has_room = false, .is_on = true, .accepts_tasks = true});
  CHECK((workers.open() == Workers{agent(2)}));
  CHECK((workers.off_with_room() == Workers{agent(1)}));

  workers.file(agent(1), {.has_room = true, .is_on = true, .accepts_tasks = false});
  workers.file(agent(2), {.has_room = false, .is_on = true, .accepts_tasks = true});
  CHECK(workers.open().empty());
  CHECK(workers.off_with_room().empty());
  CHECK((workers.on_with_room() == Workers{agent(1)}));
}

}  // namespace conclave

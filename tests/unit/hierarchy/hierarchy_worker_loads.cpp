#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/team/detail/worker_loads.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

/// A worker with two tasks of 2 s that were booked at time 0.
struct BookedWorker {
  explicit BookedWorker(std::uint32_t cores) : second{agent(1), 2s, Time(cores == 1 ? 4s : 2s)} {
    workforce.add(agent(1), {.skills = 1, .speed = 1000}, Time(), cores);
    loads.book(workforce, first);
    loads.book(workforce, second);
  }
  Workforce::Choice choice() const { return workforce.of(agent(1), {}, Time()); }

  const WorkerLoads::Booking first{agent(1), 2s, Time(2s)};
  const WorkerLoads::Booking second;
  Workforce workforce;
  WorkerLoads loads;
};

}  // namespace

TEST_CASE("worker loads: after a result, a single core begins its backlog, and one of several is free") {
  for (const std::uint32_t cores : {1U, 2U}) {
    BookedWorker worker(cores);
    CHECK(worker.choice().free == worker.second.end);
    worker.loads.release(worker.workforce, Time(1s), worker.first);
    CHECK(worker.loads.tasks(agent(1)) == 1);
    CHECK(worker.choice().free == Time(cores == 1 ? 3s : 1s));
  }
}

TEST_CASE("worker loads: a late worker needs as long again, unless it has an idle core") {
  BookedWorker busy(1), idle(3);
  CHECK_FALSE(busy.loads.postpone_if_late(busy.workforce, Time(4s), busy.choice()));
  CHECK(busy.loads.postpone_if_late(busy.workforce, Time(7s), busy.choice()));
  CHECK(busy.choice().free == Time(10s));
  CHECK_FALSE(idle.loads.postpone_if_late(idle.workforce, Time(7s), idle.choice()));
}

TEST_CASE("worker loads: after a reorganisation, a single core is expected to begin anew") {
  BookedWorker worker(1);
  worker.loads.clear();
  worker.loads.rebook(worker.workforce, Time(3s), worker.second);
  CHECK(worker.choice().free == Time(5s));
}

}  // namespace conclave

#include <doctest/doctest.h>

#include <cstdint>

#include "protocols/hierarchy/team/detail/speed_estimates.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

/// A worker that has declared a speed of 1,000.
struct EstimatedWorker {
  EstimatedWorker() { workforce.add(agent(1), {.skills = 1, .speed = 1000}, Time()); }
  void note(Duration now, const SpeedEstimates::Sample& sample) {
    speeds.note_task(workforce, Time(now), agent(1), sample);
  }
  std::uint64_t speed_at(Duration now) {
    speeds.expire(workforce, loads, Time(now));
    return workforce.kind(agent(1)).speed;
  }

  Workforce workforce;
  WorkerLoads loads;
  SpeedEstimates speeds;
};

}  // namespace

TEST_CASE("speed estimates: a speed is corrected once the sums of the times differ by more than a factor of 1.5") {
  EstimatedWorker worker;
  worker.note(3s, {2s, 3s});
  CHECK_FALSE(worker.speeds.is_corrected(agent(1)));
  worker.note(8s, {2s, 5s});
  CHECK(worker.speeds.is_corrected(agent(1)));
  CHECK(worker.speed_at(8s) == 501);
}

TEST_CASE("speed estimates: a correction lasts as long as one wait, or twice as long as a measured time") {
  for (const bool is_measured : {false, true}) {
    EstimatedWorker worker;
    worker.note(10s, {1s, 4s, is_measured});
    const Duration expires = is_measured ? 18s : 14s;
    CHECK(worker.speed_at(expires - 1ns) == 251);
    CHECK(worker.speed_at(expires) == 1000);
    CHECK_FALSE(worker.speeds.is_corrected(agent(1)));
  }
}

TEST_CASE("speed estimates: a worker that is slow again is tried again later, unless it was fast in between") {
  for (const bool was_fast : {false, true}) {
    EstimatedWorker worker;
    worker.note(10s, {1s, 4s, false});
    CHECK(worker.speed_at(20s) == 1000);
    if (was_fast) worker.note(21s, {1s, 1s});
    worker.note(30s, {1s, 4s, false});
    CHECK((worker.speed_at(69s) == 1000) == was_fast);
    CHECK(worker.speed_at(70s) == 1000);
  }
}

TEST_CASE("speed estimates: a result that confirms a correction prolongs it") {
  EstimatedWorker worker;
  worker.note(4s, {1s, 4s});
  worker.note(10s, {4s, 4s});
  CHECK(worker.speed_at(29s) == 251);
  CHECK(worker.speed_at(30s) == 1000);
}

TEST_CASE("speed estimates: a busy worker and a faster one keep their corrections") {
  EstimatedWorker busy, faster;
  busy.note(4s, {1s, 4s});
  busy.loads.book(busy.workforce, {agent(1), 4s, Time(8s)});
  CHECK(busy.speed_at(1h) == 251);
  faster.note(1s, {4s, 1s});
  CHECK(faster.speed_at(1h) == 4001);
}

}  // namespace conclave

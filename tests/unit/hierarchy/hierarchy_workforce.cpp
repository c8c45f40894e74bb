// The search for a worker, against a comparison of all workers.

#include <doctest/doctest.h>

#include <set>

#include "core/random.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

TEST_CASE("workforce: the search finds the best worker after any changes") {
  constexpr std::uint32_t kWorkers = 120, kBranches = 15;
  std::uint32_t speeds = 0;
  SUBCASE("of few speeds") {
    speeds = 2;
  }
  SUBCASE("of many speeds") {
    speeds = 100;
  }
  std::uint64_t drawn = 0;
  const auto below = [&](std::uint32_t end) {
    return static_cast<std::uint32_t>(Stream(1, "workforce").at(drawn++) % end);
  };
  const auto some_time = [&] { return Time(std::chrono::seconds(below(30))); };
  Workforce workforce;
  for (std::uint32_t i = 0; i < kWorkers; i++)
    workforce.add(agent(i * 7 % kWorkers), {below(kBranches), 1 + below(3)}, some_time());
  std::set<std::uint32_t> full;  // for the room 1
  for (int step = 0; step < 3000; step++) {
    workforce.set_free(agent(below(kWorkers)), some_time());
    workforce.set_speed(agent(below(kWorkers)), 1 + below(speeds));
    workforce.set_branch(agent(below(kWorkers)), below(kBranches));
    const std::uint32_t changed = below(kBranches), refused = below(kBranches), near = below(kBranches);
    full.erase(changed) > 0 ? workforce.unmark(changed) : workforce.mark_full(*full.insert(changed).first, 1);
    const Workforce::Work work{.flops = below(9), .kind = below(2), .room = below(3)};
    const Time there = some_time(), at_near = some_time();
    const auto arrival = [&](std::uint32_t branch) {
      if (branch == refused || (work.room == 1 && full.contains(branch))) return kFarFuture;
      return branch == near ? at_near : there;
    };
    Workforce::Choice best{.done = kFarFuture};
    for (const AgentId worker : workforce.able_workers(work))
      if (const Time at = arrival(workforce.kind(worker).branch); at != kFarFuture)
        Workforce::keep_better(best, workforce.of(worker, work, at));
    REQUIRE(index(workforce.soonest(work, {near}, there, arrival).worker) == index(best.worker));
  }
}

TEST_CASE("workforce: the search finds the best worker for a wide task after any bookings") {
  constexpr std::uint32_t kWorkers = 37, kBranches = 9;
  std::uint64_t drawn = 0;
  const auto below = [&](std::uint32_t end) {
    return static_cast<std::uint32_t>(Stream(2, "workforce").at(drawn++) % end);
  };
  Workforce workforce;
  for (std::uint32_t i = 0; i < kWorkers; i++)
    workforce.add(agent(i * 7 % kWorkers), {below(kBranches), 1 + below(3)}, Time(), 1 + below(8), 50 + below(100));

  std::vector<Workforce::Choice> booked;
  for (int step = 0; step < 3000; step++) {
    // Few classes are asked often, and many seldom.
    TaskDetails details;
    details.cores = step % 4 == 0 ? 1 + below(8) : 2;
    details.memory = step % 4 == 0 ? 1 + below(140) : 45;
    const Workforce::Work work{.flops = 8 * below(4), .kind = below(2), .details = &details};
    const Time now(std::chrono::seconds(step / 20)), there = now + std::chrono::seconds(1);
    const std::uint32_t refused = below(kBranches), near = below(kBranches);
    const auto arrival = [&](std::uint32_t branch) {
      if (branch == refused) return kFarFuture;
      return branch == near ? now : there + std::chrono::seconds(branch % 2);
    };

    Workforce::Choice best{.done = kFarFuture};
    for (const AgentId worker : workforce.able_workers(work))
      if (const Time at = arrival(workforce.kind(worker).branch); at != kFarFuture)
        Workforce::keep_better(best, workforce.of(worker, work, at));
    REQUIRE(index(workforce.soonest(work, {near}, there, arrival).worker) == index(best.worker));

    if (best.worker == kNobody) continue;
    workforce.book(best.worker, best.done, best.slots, best.memory);
    booked.push_back(best);
    workforce.set_speed(agent(below(kWorkers)), 1 + below(2));

    if (booked.size() < 60) continue;
    std::swap(booked[below(60)], booked.back());
    const Workforce::Choice ended = booked.back();
    booked.pop_back();
    workforce.set_free(ended.worker, workforce.release(ended.worker, ended.done, now, ended.slots, ended.memory));
  }
}

TEST_CASE("workforce: the search for a wide task asks about few of many equal workers") {
  Workforce workforce;
  for (std::uint32_t i = 0; i < 300; i++) workforce.add(agent(i), {i, 1}, Time(), 8, 100);
  TaskDetails details;
  details.memory = 60;

  int asked = 0;
  const auto arrival = [&](std::uint32_t) {
    asked++;
    return Time();
  };
  for (std::uint32_t task = 0; task < 900; task++) {
    const Workforce::Choice choice = workforce.soonest({.flops = 1, .details = &details}, {}, Time(), arrival);
    REQUIRE(index(choice.worker) == task % 300);
    workforce.book(choice.worker, choice.done, choice.slots, choice.memory);
  }
  CHECK(asked < 3 * 900);
}

TEST_CASE("workforce: the search asks about few of many workers with different speeds") {
  constexpr std::uint32_t kWorkers = 1000, kTasks = 3000;
  Workforce workforce;
  for (std::uint32_t i = 0; i < kWorkers; i++) workforce.add(agent(i), {i, 1, 1000 + i * 7 % kWorkers}, Time());

  std::uint32_t asked = 0;
  const auto arrival = [&](std::uint32_t) {
    asked++;
    return Time();
  };
  for (std::uint32_t task = 0; task < kTasks; task++) {
    const Workforce::Choice choice = workforce.soonest({.flops = 1000}, {}, Time(), arrival);
    workforce.book(choice.worker, choice.done);
  }
  CHECK(asked < 10 * kTasks);
}

TEST_CASE("workforce: a full branch is asked once, and not at all when it is marked") {
  Workforce workforce;
  for (std::uint32_t i = 0; i < 300; i++) workforce.add(agent(i), {i / 100, 1}, Time(Duration(i)));
  const auto questions = [&] {
    int asked = 0;
    const auto arrival = [&](std::uint32_t branch) { return asked++, branch < 2 ? kFarFuture : Time(); };
    CHECK(index(workforce.soonest({.room = 1}, {}, Time(), arrival).worker) == 200);
    return asked;
  };
  CHECK(questions() == 3);
  workforce.mark_full(0, 1);
  CHECK(questions() == 2);
}

}  // namespace conclave

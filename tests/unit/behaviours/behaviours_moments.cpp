// Behaviours that are tied to moments of the protocol: crashes, and messages that are shown later.

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "unit/behaviours/behaviour_bench.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// Casts a vote for the slot of its step, and says in the trace that it has.
void vote(const View& view, const Input&, std::uint64_t steps, Outbox& out) {
  out.broadcast(view.peers, view.crypto.sign(BehaviourBench::unsigned_vote(steps)));
  out.emit(BenchNote());
}

/// The slots of the votes that a step has sent.
std::vector<std::uint64_t> slots(const BehaviourBench& bench) {
  std::vector<std::uint64_t> all;
  for (const Send& send : bench.sends()) all.push_back(send.body->as<BenchVote>()->number);
  return all;
}

using Slots = std::vector<std::uint64_t>;

}  // namespace

TEST_CASE("crash: before it says anything of its moment, and for good") {
  BehaviourBench bench("crash", "{ when: { role: vote, slot: 3.. } }", vote);
  bench.step(0s, Start{});
  CHECK(bench.timers().empty());
  bench.step(1s, Request{1, 0});
  CHECK(slots(bench) == Slots{2});
  bench.step(2s, Request{2, 0});
  CHECK(slots(bench).empty());
  REQUIRE(bench.faults().size() == 1);
  CHECK(bench.faults()[0].what == "crashed");
  bench.step(3s, Request{3, 0});
  CHECK(slots(bench).empty());
  CHECK(bench.faults().empty());
}

TEST_CASE("crash_recover: from its moment on for as long as it lasts") {
  for (const bool kept : {true, false}) {
    CAPTURE(kept);
    BehaviourBench bench("crash_recover",
                         kept ? "{ when: { slot: 2 }, lasts: 1s }" : "{ when: { slot: 2 }, lasts: 1s, state: lost }",
                         vote);
    bench.step(0s, Start{});
    bench.step(5s, Request{1, 0});
    CHECK(slots(bench).empty());
    REQUIRE(bench.timers().size() == 1);
    CHECK(bench.timers()[0].after == Duration(1s));
    const TimerKey back = bench.timers()[0].key;
    bench.step(5500ms, Request{2, 0});
    CHECK(slots(bench).empty());
    bench.step(6s, TimerFired{back});
    CHECK(slots(bench) == (kept ? Slots{3} : Slots{1}));
    bench.step(7s, Request{3, 0});
    CHECK(slots(bench) == (kept ? Slots{4} : Slots{2}));  // once is enough
  }
}

TEST_CASE("withhold: the chosen messages do not reach those named, until it says something of another moment") {
  BehaviourBench bench("withhold", "{ when: { slot: 1..2 }, shown: { slot: 4 }, to: [\"a[0]\", \"a[5]\"] }", vote);
  const auto hears = [&](std::size_t rank) {
    const std::vector<AgentId> all = bench.receivers();
    return std::count(all.begin(), all.end(), bench.group()[rank]);
  };
  for (int i = 1; i <= 2; i++) {
    bench.step(0s, Request{1, 0});
    CHECK(bench.receivers().size() == 7);
    CHECK(hears(0) + hears(5) == 0);
    REQUIRE(bench.faults().size() == 1);
    CHECK(bench.faults()[0].what == "withheld");
    CHECK(bench.faults()[0].count == 2);
  }
  bench.step(0s, Request{1, 0});
  CHECK(slots(bench) == Slots{3});
  bench.step(0s, Request{1, 0});
  CHECK(slots(bench) == Slots{4, 1, 2});
  CHECK(hears(0) == 3);
  CHECK(hears(1) == 1);
  bench.step(0s, Request{1, 0});
  CHECK(slots(bench) == Slots{5});
}

TEST_CASE("withhold: without a moment to show them messages are never sent") {
  BehaviourBench bench("withhold", "{ when: { role: vote } }", vote);
  for (int i = 0; i < 3; i++) {
    bench.step(0s, Request{1, 0});
    CHECK(bench.sends().empty());
  }
}

}  // namespace conclave

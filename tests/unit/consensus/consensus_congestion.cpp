// The types by which replicas and clients react to a transport that has become slow.

#include <doctest/doctest.h>

#include "protocols/consensus/client/congestion_hints.hpp"
#include "protocols/consensus/client/retry_policy.hpp"
#include "protocols/consensus/detail/batch_sizer.hpp"
#include "protocols/consensus/detail/hint_schedule.hpp"
#include "simulator/engine/tcp/recent_loss.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

/// It carries 300 kB per second.
constexpr Bandwidth kReducedRate{2'400'000};

BatchSizer sizer_of_four() {
  return BatchSizer(
      {.usual_bytes = 1'000'000,
       .time = 1s,
       .peers = {.senders = {.count = 4}, .receivers = {.count = 4}, .typical = 50ms, .initial_window = 10}});
}

}  // namespace

TEST_CASE("batches shrink only after a timeout on a slow transport, and until it is healthy") {
  BatchSizer sizer = sizer_of_four();
  CHECK_FALSE(sizer.observe({}, true));
  CHECK_FALSE(sizer.observe({kReducedRate}, false));
  CHECK(sizer.observe({kReducedRate}, true));
  CHECK(sizer.bytes() == 100'000);
  CHECK_FALSE(sizer.observe({Bandwidth{1'800'000}}, false));
  CHECK(sizer.bytes() == 75'000);
  CHECK(sizer.observe({}, false));
  CHECK_FALSE(sizer.observe({kReducedRate}, false));
  CHECK(sizer.bytes() == 1'000'000);
}

TEST_CASE("loss leaves a batch between TCP's initial window and the usual size") {
  BatchSizer sizer = sizer_of_four();
  CHECK_FALSE(sizer.observe({.excess_loss = 1e-6}, true));
  CHECK(sizer.observe({.excess_loss = 1}, false));
  CHECK(sizer.bytes() == 14'000);
}

TEST_CASE("a sender counts the losses that TCP has repaired, and forgets them") {
  RecentSegmentLoss loss;
  loss.on_written(30);
  loss.on_repaired(5);
  loss.on_lost(Time(1s), 2);
  CHECK(loss.share(Time(1s)) == 0);
  loss.on_repaired(5);
  CHECK(loss.share(Time(1s)) == 1.0 / 16);
  for (int write = 0; write < 5; write++) loss.on_written(1000);
  CHECK(loss.share(Time(1s)) == 0);
}

TEST_CASE("a sender forgets its losses after a pause as long as their period, from 10 s to 2 min") {
  RecentSegmentLoss loss;
  const auto lose_until = [&](Duration first, Duration last) {
    for (Duration now = first; now <= last; now += 5s) loss.on_lost(Time(now), 1);
    loss.on_repaired(1);
  };
  const auto ends_at = [&](Duration end) { return loss.share(Time(end - 1ns)) > 0 && loss.share(Time(end)) == 0; };
  loss.on_written(9);
  lose_until(0s, 0s);
  CHECK(ends_at(10s));
  lose_until(100s, 130s);
  CHECK(ends_at(160s));
  lose_until(200s, 800s);
  CHECK(ends_at(920s));

  // Neither the repaired nor the unrepaired losses of an earlier period count again.
  loss.on_lost(Time(1000s), 1);
  loss.on_repaired(50);
  CHECK(loss.share(Time(1000s)) == 1.0 / 10);
}

TEST_CASE("a replica sends hints from the first retry over a reduced link, and withdraws them once") {
  HintSchedule schedule;
  const auto told = [&](Duration now, std::uint32_t client, std::uint64_t number, Bandwidth rate) {
    return schedule.on_request(Time(now), {agent(0), 200}, agent(client), number, rate).value_or(AgentRange{}).count;
  };
  CHECK(told(0s, 0, 1, kReducedRate) == 0);
  CHECK(told(0s, 0, 2, kReducedRate) == 0);
  CHECK(told(0s, 0, 2, kReducedRate) == 128);
  CHECK(told(100ms, 150, 1, kReducedRate) == 0);  // The first hints have taken 26 ms of the link.
  CHECK(told(300ms, 150, 2, kReducedRate) == 72);
  CHECK(told(1s, 1, 1, kReducedRate) == 0);
  CHECK(told(2s, 1, 2, kReducedRate) == 128);
  CHECK(told(3s, 1, 3, {0}) == 128);
  CHECK(told(3s, 1, 3, {0}) == 0);
  CHECK(told(3s, 150, 3, {0}) == 72);
  CHECK(schedule.is_idle());
}

TEST_CASE("hints count if no quorum avoids their senders, until they expire or are withdrawn") {
  CongestionHints hints(Stake(4), false);
  hints.on_result(0);
  hints.on_hint(Time(0s), 0, {2});
  hints.on_hint(Time(0s), 0, {1});
  CHECK(hints.rate(Time(0s)).bits_per_second == 0);
  hints.on_hint(Time(1s), 1, {1000});
  CHECK(hints.rate(Time(1s)).bits_per_second == 1000);
  CHECK(hints.rate(Time(10s)).bits_per_second == 0);
  hints.on_hint(Time(2s), 1, {0});
  CHECK(hints.rate(Time(2s)).bits_per_second == 0);
}

TEST_CASE("the hint of a trusted leader suffices") {
  CongestionHints hints(Stake(3), true);
  hints.on_hint({}, 0, {1000});
  hints.on_result(0);
  CHECK(hints.rate({}).bits_per_second == 1000);
  hints.on_result(1);
  CHECK(hints.rate({}).bits_per_second == 0);
}

TEST_CASE("a hint postpones retries until they take half of the link") {
  RetryPolicy policy({.retry = 100ms, .replicas = 4, .sessions = 10});
  const auto waits_until = [&](Duration now) { return policy.on_timeout(Time(now), {.bytes = 3000}, {}, 1).until; };
  policy.set_hinted_rate(kReducedRate, 3000);
  CHECK((waits_until(100ms) == Time(200ms)));
  CHECK((waits_until(500ms) == Time(800ms)));
  CHECK((waits_until(800ms) == Time()));
  policy.set_hinted_rate({0}, 3000);
  CHECK((waits_until(100ms) == Time()));
}

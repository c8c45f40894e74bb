// The types that keep copies in order, queue them at core links, and report on those queues.

#include <doctest/doctest.h>

#include <vector>

#include "simulator/engine/network/core_queues.hpp"
#include "simulator/engine/network/long_queues.hpp"
#include "simulator/engine/network/multicast_log.hpp"
#include "simulator/engine/network/pair_order.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

constexpr AgentId kFirstPeer{1}, kSecondPeer{2};

/// 1 MB takes this long.
SerialisationRate megabyte_in(Duration time) {
  return SerialisationRate(8e6 / seconds(time));
}

/// 1 MB whose turn at the sender's link has taken no time.
CoreQueues::Copy megabyte_for(std::uint32_t zone) {
  return {zone, 1'000'000, kStartOfRun, kStartOfRun};
}

}  // namespace

TEST_CASE("only a smaller copy that leaves soon enough can overtake a slow one, and only at its receiver") {
  PairOrder order;
  order.record(
      {.to = kFirstPeer, .bytes = 1000, .departed = {}, .left = Time(1s), .tail = Time(6s), .until = Time(5s)});

  CHECK(order.may_overtake(999, Time(4s)));
  CHECK_FALSE(order.may_overtake(1000, Time(4s)));
  CHECK_FALSE(order.may_overtake(999, Time(5s)));
  CHECK(order.earliest_tail(kFirstPeer) == Time(6s));
  CHECK(order.earliest_tail(kSecondPeer) == kStartOfRun);

  order.forget_before(Time(4s));
  CHECK(order.earliest_tail(kFirstPeer) == Time(6s));
  order.forget_before(Time(5s));
  CHECK(order.earliest_tail(kFirstPeer) == kStartOfRun);
}

TEST_CASE("a crash takes back only the copies that have not left") {
  PairOrder order;
  for (int second = 1; second <= 9; second++) {
    const Time left(second * 1s);
    order.record({second == 9 ? kSecondPeer : kFirstPeer, 1000, kStartOfRun, left, left + 20s, left + 19s});
  }

  order.lose_unsent(Time(3s));
  CHECK(order.earliest_tail(kFirstPeer) == Time(23s));
  CHECK(order.earliest_tail(kSecondPeer) == kStartOfRun);
}

TEST_CASE("deferred broadcasts count at once, and old ones do not accumulate") {
  PairOrder order;
  for (int second = 0; second < 100; second++) {
    const Time sent(second * 1s);
    order.defer({{.from = {}, .number = 0, .departed = sent}, {kFirstPeer, 2}, 1000, sent, {}, sent + 2s});
  }

  CHECK(order.may_overtake(1, Time(100s)));
  const std::vector<PairOrder::DeferredBroadcast> kept = order.take_deferred();
  CHECK(kept.size() < 10);
  CHECK(kept.at(kept.size() - 2).until == Time(100s));
  CHECK(order.take_deferred().empty());
}

TEST_CASE("a postponed copy holds back later ones of its sender until the last of them is released") {
  PostponedPairs pairs;
  pairs.postpone(kFirstPeer, AgentId{0}, Time(3s));
  pairs.postpone(kFirstPeer, AgentId{0}, Time(5s));
  CHECK(pairs.behind_earlier(kSecondPeer, AgentId{0}, Time(1s)) == Time(1s));
  CHECK(pairs.behind_earlier(kFirstPeer, AgentId{0}, Time(6s)) == Time(6s));

  pairs.release(kFirstPeer, AgentId{0}, Time(3s));
  CHECK(pairs.behind_earlier(kFirstPeer, AgentId{0}, Time(4s)) == Time(5s));
  pairs.release(kFirstPeer, AgentId{0}, Time(5s));
  CHECK(pairs.behind_earlier(kFirstPeer, AgentId{0}, Time(4s)) == Time(4s));
}

TEST_CASE("reserved rates add up, and equal neighbours become one step") {
  ReservedRates rates;
  rates.add(Time(1s), Time(3s), 10);
  rates.add(Time(2s), Time(4s), 5);
  CHECK(rates.at(kStartOfRun).until == Time(1s));
  CHECK(rates.at(Time(2s)).bits_per_second == 15);
  CHECK(rates.at(Time(4s)).bits_per_second == 0);

  rates.add(Time(1s), Time(2s), 5);
  rates.add(Time(3s), Time(4s), 10);
  CHECK(rates.steps() == 2);
  rates.forget_before(Time(3s));
  CHECK(rates.at(Time(3s)).bits_per_second == 15);
  rates.forget_before(Time(4s));
  CHECK(rates.steps() == 1);
}

TEST_CASE("a copy follows the profile of a core link, and a slower receiver needs its time for the late bits") {
  const std::vector<BandwidthCut> dip{{kStartOfRun, Time(1s), megabyte_in(2s)}};
  const std::vector<LinkRate> profiles{LinkRate(SerialisationRate::instant(), dip)};
  const CoreQueues::Route route{LinkRate(SerialisationRate::instant()), megabyte_in(100ms), profiles, megabyte_in(1s)};
  CoreQueues queues;

  const CoreQueues::Crossing first = queues.pass(megabyte_for(0), route);
  CHECK(first.left == Time(1050ms));
  CHECK(first.received == Time(1500ms));
  CHECK(queues.pass(megabyte_for(0), route).leaves == first.left);
  CHECK(queues.free_at(1) == kStartOfRun);
}

TEST_CASE("the queues for all zones share a limit that begins after their copies' turns") {
  const std::vector<BandwidthCut> limit{{Time(500ms), kNever, megabyte_in(1s)}};
  const CoreQueues::Route route{LinkRate(SerialisationRate::instant(), limit), megabyte_in(1s), {}, {}};
  CoreQueues queues;

  CHECK(queues.pass(megabyte_for(0), route).left == Time(1s));
  CHECK(queues.pass(megabyte_for(1), route).left == Time(1500ms));
  CHECK(queues.pass(megabyte_for(0), route).leaves == Time(1500ms));

  queues.clear();
  CHECK(queues.pass(megabyte_for(1), route).left == Time(1s));
  CHECK(queues.pass_steadily(megabyte_for(1), 1s) == Time(1s));
}

TEST_CASE("a host has an access link only while all its routes share one link") {
  EndLinks links, pipe;
  links.add("a", megabyte_in(2s), true);
  links.add("a", megabyte_in(2s), true);
  CHECK(links.access_rate() == megabyte_in(2s));

  links.add("b", megabyte_in(1s), true);
  links.add("a", megabyte_in(2s), true);
  CHECK(links.access_rate() == SerialisationRate::instant());
  CHECK(links.fastest() == megabyte_in(1s));

  pipe.add("a", megabyte_in(2s), false);
  CHECK_FALSE(pipe.has_queue());
}

TEST_CASE("the longest wait above a second is kept, whoever has caused it") {
  LongQueues queues(3);
  queues.add(kFirstPeer, {1s, LongQueues::Place::uplink, kFirstPeer});
  CHECK_FALSE(queues.longest());

  queues.add(kNobody, {3s, LongQueues::Place::trunk, kNobody, 7});
  queues.add(kNobody, {2s, LongQueues::Place::trunk, kNobody, 8});
  queues.add(kSecondPeer, {2s, LongQueues::Place::downlink, kSecondPeer});
  CHECK(queues.longest().value().other == 7);
}

TEST_CASE("the log gives out the receivers of each large multicast once, and of a sample of the small ones") {
  MulticastLog log(100);
  const Recipients to = Recipients::range({kFirstPeer, 5});
  log.add(kFirstPeer, 1000, 100, to);
  CHECK(log.take(kFirstPeer, 1000).value().as_range().count == 5);
  CHECK_FALSE(log.take(kFirstPeer, 1000));

  for (std::uint64_t message = 0; message < 32; message++) {
    log.add(kFirstPeer, message, 99, to);
    CHECK(log.take(kFirstPeer, message).has_value() == (log.weight(kFirstPeer, message, 99) > 0));
  }
}

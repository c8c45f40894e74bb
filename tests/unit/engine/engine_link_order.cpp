// The types that keep copies in order, and report on queues.

#include <doctest/doctest.h>

#include <vector>

#include "simulator/engine/network/long_queues.hpp"
#include "simulator/engine/network/multicast_log.hpp"
#include "simulator/engine/network/pair_order.hpp"
#include "simulator/engine/network/routes.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

constexpr AgentId kFirstPeer{1}, kSecondPeer{2};

/// 1 MB takes this long.
SerialisationRate megabyte_in(Duration time) {
  return SerialisationRate(8e6 / seconds(time));
}

}  // namespace

TEST_CASE("only a smaller copy that leaves soon enough can overtake a slow one, and only at its receiver") {
  PairOrder order;
  order.record({.to = kFirstPeer, .bytes = 1000, .tail = Time(6s), .until = Time(5s)});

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

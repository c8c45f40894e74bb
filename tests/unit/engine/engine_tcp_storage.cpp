// The store of bursts and the horizons of the direct path.

#include <doctest/doctest.h>

#include <tuple>

#include "simulator/engine/tcp/burst_store.hpp"
#include "simulator/engine/tcp/direct_horizons.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

Burst thin_segment() {
  Burst burst{.from = agent(3), .to = agent(5), .number = 17, .connection = 16, .range = {200, 320}};
  burst.bytes = with_segment_headers(120);
  burst.sent = Time(1ms);
  burst.left = Time(2ms);
  burst.head = burst.tail = Time(9ms);
  burst.receiver_outages = 2;
  burst.sparse = burst.thin = burst.advances = burst.departed = true;
  burst.messages.push_back({.id = {.from = agent(3), .number = 8, .departed = Time(500us)}, .body = {}, .end = 320});
  return burst;
}

auto fields_at_receiver(const Burst& burst) {
  const TcpMessage& message = burst.messages.at(0);
  return std::tuple(burst.from, burst.to, burst.number, burst.connection, burst.range.first, burst.range.end,
                    burst.bytes, burst.sent, burst.left, burst.head, burst.tail, burst.queued, burst.receiver_outages,
                    burst.sparse, burst.thin, burst.advances, burst.departed, burst.is_cut, message.id.from,
                    message.id.number, message.id.departed, message.end, message.awaited);
}

}  // namespace

TEST_CASE("tcp: a stored burst reaches its receiver unchanged, whether or not it has a short form") {
  Burst burst = thin_segment();
  bool is_short = false;
  SUBCASE("one thin segment") {
    is_short = true;
  }
  SUBCASE("awaited") {
    burst.messages.front().awaited = true;
  }
  SUBCASE("queued in the core") {
    burst.queued = 1ms;
  }
  SUBCASE("cut") {
    burst.cut();
  }

  BurstStore store;
  const QueueEntry entry =
      store.put(tcp_entry(TcpEvent::at_receiver, burst.head, burst.to, index(burst.from), burst.number), Burst(burst));
  CHECK(entry.local == is_short);
  CHECK((fields_at_receiver(store.take(entry)) == fields_at_receiver(burst)));
}

TEST_CASE("tcp: a short acknowledgement names its connection and its last byte") {
  BurstStore store;
  const QueueEntry entry = store.put(tcp_entry(TcpEvent::acknowledgement, Time(1s), agent(3), 5, 17), thin_segment());
  CHECK(entry.local);

  const Burst burst = store.take(entry);
  CHECK((std::tuple(burst.from, burst.to, burst.number) == std::tuple(agent(3), agent(5), std::uint64_t{17})));
  CHECK(burst.connection == 16);
  CHECK(burst.range.end == 320);
}

TEST_CASE("tcp: the horizon of the direct path is an agent's earliest disturbance") {
  DirectHorizons horizons(4);
  CHECK((horizons.earliest_of({agent(0), 4}) == kNever));

  horizons.lower(agent(2), Time(3s));
  horizons.lower(agent(2), Time(5s));
  CHECK((horizons.of(agent(2)) == Time(3s)));
  CHECK((horizons.earliest_of({agent(1), 3}) == Time(3s)));
  CHECK((horizons.earliest_of({agent(0), 2}) == kNever));
}

}  // namespace conclave

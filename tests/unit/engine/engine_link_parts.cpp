// The small parts of the links: meters, loopbacks, batches and the queue of TCP's bursts.

#include <doctest/doctest.h>

#include <memory>
#include <vector>

#include "simulator/engine/network/card_meter.hpp"
#include "simulator/engine/network/crash_losses.hpp"
#include "simulator/engine/network/loopbacks.hpp"
#include "simulator/engine/queues/parcel.hpp"
#include "simulator/engine/tcp/burst_queue.hpp"

using namespace conclave;
using namespace std::chrono_literals;

TEST_CASE("a card's meter sums each direction of each host") {
  CardMeter meter;
  meter.add(2, AccessDirection::up, Time(5ms), 2ms);
  meter.add(2, AccessDirection::up, Time(1ms), 1ms);
  meter.add(2, AccessDirection::down, Time(0ms), 4ms);

  CHECK(meter.of(2, AccessDirection::up).total == 3ms);
  CHECK(meter.of(2, AccessDirection::up).until == Time(7ms));
  CHECK(meter.of(2, AccessDirection::down).total == 4ms);
  CHECK(meter.of(0, AccessDirection::up).total == 0ms);
  CHECK(meter.of(9, AccessDirection::up).total == 0ms);
}

TEST_CASE("a crash is blamed only for the copies that it has lost") {
  FaultSources crash;
  crash.add(3);
  const CopyId lost{AgentId{1}, 0, 7, Time(1s)}, next{AgentId{1}, 0, 8, Time(1s)};
  CrashLosses losses;
  losses.add(lost, AgentId{2}, crash);

  CHECK(*losses.find(lost, AgentId{2}).value().begin() == 3);
  CHECK_FALSE(losses.find(lost, AgentId{3}).has_value());
  CHECK_FALSE(losses.find(next, AgentId{2}).has_value());
}

TEST_CASE("each pair has a loopback to itself, and to ask again changes nothing") {
  Loopbacks loopbacks(10us, {{0, {1ms, SerialisationRate(8e6)}}}, 3);
  const auto arrival = [&](std::uint32_t to, std::uint64_t number) {
    return loopbacks.arrival({AgentId{0}, AgentId{to}, number, 2000, kStartOfRun}, 0);
  };

  CHECK(arrival(1, 0) == Time(3ms));
  CHECK(arrival(1, 1) == Time(5ms));
  CHECK(arrival(1, 1) == Time(5ms));
  CHECK(arrival(2, 2) == Time(3ms));
  CHECK(arrival(0, 3) == Time(10us));
}

TEST_CASE("a parcel waits only for the time that an idle route would not take") {
  LinkParcel packet{.id = {}, .bytes = 1000, .size = 1000, .left = Time(1ms), .alone = 1ms};
  CHECK(packet.pass(Time(0ms), 4ms, 4ms) == 0ms);
  CHECK(packet.left == Time(4ms));
  CHECK(packet.pass(Time(10ms), 4ms, 4ms) == 10ms);
}

TEST_CASE("only two packets overtake a burst in a fair queue, and further ones follow it at once") {
  BurstQueue queue(QueueDiscipline::fair);
  const auto start_of = [&](std::uint32_t receiver, std::uint16_t segments) {
    Burst burst{.to = AgentId{receiver}, .connection = 1, .bytes = std::uint64_t{1500} * segments};
    burst.segments = segments;
    burst.sparse = segments == 1;
    const BurstQueue::Grant grant = queue.admit(burst).value();
    queue.occupy(grant, burst, 1ms * segments);
    return grant.start;
  };

  CHECK(start_of(1, 16) == Time(0ms));
  CHECK(start_of(2, 1) == Time(0ms));
  CHECK(start_of(3, 1) == Time(1ms));
  CHECK(start_of(4, 1) == Time(18ms));
  CHECK(queue.free_at() == Time(19ms));
}

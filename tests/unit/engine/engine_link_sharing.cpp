// The rates that shared links leave, and the queues of loopbacks.
#include <doctest/doctest.h>

#include "simulator/engine/network/loopbacks.hpp"
#include "simulator/engine/setup/link_sharing.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

/// Racks of ten hosts, whose cards carry 990 bit/s and whose uplinks 100 bit/s in each direction.
LinkSharing sharing_in_racks(std::vector<std::uint32_t> placed, const std::vector<AgentRange>& shards = {}) {
  std::vector<std::uint32_t> racks;
  for (std::uint32_t host = 0; host < 20; host++) racks.push_back(host / 10);

  const auto links = [](std::uint32_t from, std::uint32_t to) {
    std::vector<CrossedLink> route{{from, 990}, {100 + to, 990}};
    if (from / 10 != to / 10) route.push_back({200 + from / 10, 100});
    return route;
  };
  return {std::move(placed), racks, 64, shards, links};
}

std::vector<std::uint32_t> hosts_in_turn(std::uint32_t agents, std::uint32_t hosts) {
  std::vector<std::uint32_t> placed;
  for (std::uint32_t agent = 0; agent < agents; agent++) placed.push_back(agent % hosts);
  return placed;
}

}  // namespace

TEST_CASE("link sharing: agents with their own hosts keep their cards") {
  const AgentRange all{AgentId{0}, 10};
  const PathEstimate::SharedRates rates = sharing_in_racks(hosts_in_turn(10, 10)).between(all, all);
  CHECK(rates.broadcast.bits_per_second == 990);
  CHECK(rates.fan_in.bits_per_second == 990);
  CHECK(rates.each_sender.bits_per_second == 0);
}

TEST_CASE("link sharing: a card carries the messages of its host's agents to all others") {
  const AgentRange all{AgentId{0}, 100};
  const PathEstimate::SharedRates rates = sharing_in_racks(hosts_in_turn(100, 10)).between(all, all);
  CHECK(rates.broadcast.bits_per_second == 1089);   // 90 of 99 copies leave the host.
  CHECK(rates.each_sender.bits_per_second == 109);  // Ten agents do that at once.
}

TEST_CASE("link sharing: an uplink carries the messages of its whole rack") {
  const AgentRange left{AgentId{0}, 10}, right{AgentId{10}, 10}, one{AgentId{10}, 1};
  LinkSharing sharing = sharing_in_racks(hosts_in_turn(20, 20));
  CHECK(sharing.between(left, right).each_sender.bits_per_second == 10);
  CHECK(sharing.between(left, one).fan_in.bits_per_second == 100);
}

TEST_CASE("link sharing: shards divide only the links that they have in common") {
  const std::vector<AgentRange> shards{{AgentId{0}, 3}, {AgentId{3}, 3}, {AgentId{6}, 3}};
  const LinkSharing sharing = sharing_in_racks({0, 1, 2, 0, 1, 2, 3, 4, 5}, shards);
  CHECK(sharing.left_by_shards(shards[0]).bits_per_second == 495);
  CHECK(sharing.left_by_shards(shards[2]).bits_per_second == 0);
}

TEST_CASE("loopbacks: a copy waits only for its own pair, however often it is asked for") {
  Loopbacks loopbacks(10us, {{0, {1ms, SerialisationRate(8e6)}}}, 3);
  const AgentId sender{0}, first{1}, second{2};
  CHECK((loopbacks.arrival({sender, first, 0, 1000, Time()}, 0) == Time(2ms)));
  CHECK((loopbacks.arrival({sender, first, 0, 1000, Time()}, 0) == Time(2ms)));
  CHECK((loopbacks.arrival({sender, first, 1, 1, Time()}, 0) == Time(2001us)));
  CHECK((loopbacks.arrival({sender, second, 1, 1, Time()}, 0) == Time(1001us)));
  CHECK((loopbacks.arrival({sender, sender, 2, 1000, Time()}, 0) == Time(10us)));
}

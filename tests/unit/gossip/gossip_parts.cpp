#include <doctest/doctest.h>

#include <cstdlib>
#include <map>
#include <vector>

#include "core/roster.hpp"
#include "protocols/gossip/peers.hpp"
#include "protocols/gossip/seen_ids.hpp"
#include "words/gossip/publishing_plan.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("seen ids take bounded memory and are never forgotten") {
  SeenIds seen(10s);
  for (std::uint32_t i = 0; i < 1000; i++) {
    const GossipId id{agent(i % 7), i};
    REQUIRE(!seen.contains(id));
    seen.insert(id, Time(i * 1s));
    REQUIRE(seen.size() <= 20);
  }
  for (std::uint32_t i = 0; i < 1000; i++) REQUIRE(seen.contains({agent(i % 7), i}));
  CHECK(!seen.contains({agent(7), 0}));
}

TEST_CASE("an overtaken id is new for the lifetime of the later one") {
  SeenIds seen(10s);
  seen.insert({agent(1), 1}, Time(0s));
  seen.insert({agent(0), 9}, Time(9s));
  seen.insert({agent(1), 2}, Time(10s));
  seen.insert({agent(1), 3}, Time(19s));
  CHECK(!seen.contains({agent(0), 8}));
  seen.insert({agent(1), 4}, Time(20s));
  CHECK(seen.contains({agent(0), 8}));
}

TEST_CASE("a burst of ids ends a generation early") {
  SeenIds seen(10s);
  for (std::uint64_t i = 0; i < 3 * SeenIds::kGenerationMax; i++) seen.insert({agent(0), i}, Time(0s));
  CHECK(seen.size() == 2 * SeenIds::kGenerationMax);
}

TEST_CASE("every set of peers is sampled equally often, without the agent and the excluded peer") {
  Roster roster;
  roster.add("before", 3, "gossip_peer");
  roster.add("peer", 7, "gossip_peer");
  const GossipPeers peers(Deployment{roster, roster.groups()[1], agent(5)});
  Random random(Stream(1, "test"));
  std::map<std::vector<AgentId>, int> counts;
  for (int i = 0; i < 10'000; i++) counts[peers.sample(2, random, agent(7))]++;
  CHECK(counts.size() == 10);
  for (const auto& [chosen, count] : counts) {
    CHECK(chosen[0] < chosen[1]);
    CHECK(std::abs(count - 1000) <= 4 * 30);  // 4 standard deviations
  }
  CHECK(peers.sample(9, random, agent(7)) == std::vector{agent(3), agent(4), agent(6), agent(8), agent(9)});
}

TEST_CASE("each turn of a publishing plan belongs to exactly one agent") {
  for (std::uint32_t size = 1; size <= 20; size++) {
    for (std::uint32_t publishers = 1; publishers <= size; publishers++) {
      const PublishingPlan plan{.messages = 100, .publishers = publishers};
      std::uint32_t next = 0;
      for (std::uint32_t rank = 0; rank < size; rank++)
        if (const auto first = plan.first_message(rank, size)) REQUIRE(*first == next++);
      REQUIRE(next == publishers);
    }
  }
}

}  // namespace conclave

// The parts by which ordering layers and their checkers free settled lanes.

#include "protocols/delivery/ordered/lane_generations.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "observers/checkers/delivery/lane_set.hpp"
#include "protocols/delivery/ordered/lane_table.hpp"

namespace conclave {
namespace {

TEST_CASE("a sender sweeps its lanes to a receiver once it has many") {
  SentLanes lanes;
  const auto all_but_one = [](std::uint32_t lane) { return lane != 7; };
  for (std::uint32_t lane = 1; lane < SentLanes::kLanesPerRelease; lane++) lanes.add(agent(1), lane);
  CHECK_FALSE(lanes.sweep(agent(1), 0, all_but_one));

  lanes.add(agent(1), 1000);
  CHECK(lanes.crowded().size() == 1);
  CHECK(lanes.sweep(agent(1), 0, all_but_one));
  CHECK(lanes.generation() == 1);
  CHECK(lanes.crowded().empty());
}

TEST_CASE("a release offers each lane of its sender until it is freed") {
  ReceivedLanes lanes;
  lanes.add(agent(1), 5);
  lanes.add(agent(1), 6);
  lanes.add(agent(2), 7);

  std::vector<std::uint32_t> offered;
  const auto free_five = [&](std::uint32_t lane) {
    offered.push_back(lane);
    return lane == 5;
  };
  lanes.raise_floor(agent(1), {0, 1}, free_five);
  lanes.raise_floor(agent(1), {0, 2}, free_five);
  CHECK(offered == std::vector<std::uint32_t>{5, 6, 6});
  CHECK(lanes.floor(agent(1)).second == 2);
  CHECK(lanes.floor(agent(2)).second == 0);
}

TEST_CASE("erasing from a lane table keeps all other keys") {
  LaneTable<std::uint64_t> table;
  for (std::uint64_t key = 0; key < 750; key++) table.get(key * key, [key] { return key; });
  for (std::uint64_t key = 0; key < 750; key += 2) table.erase(key * key);

  for (std::uint64_t key = 0; key < 750; key++) {
    const std::uint64_t* value = table.find(key * key);
    CHECK((key % 2 == 0 ? value == nullptr : value && *value == key));
  }
}

TEST_CASE("a lane set has the lanes of all its batches") {
  LaneSet lanes;
  for (std::uint32_t batch = 0; batch < 20; batch++) lanes.add({200 - 2 * batch, 2 * batch, 0});
  for (std::uint32_t lane = 0; lane <= 200; lane++)
    CHECK(lanes.contains(lane) == (lane % 2 == 0 && (lane < 40 || lane > 160)));
}

}  // namespace
}  // namespace conclave

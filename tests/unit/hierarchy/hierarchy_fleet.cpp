#include <doctest/doctest.h>

#include <vector>

#include "protocols/hierarchy/forecast/fleet.hpp"
#include "protocols/hierarchy/forecast/open_task_sums.hpp"

using namespace conclave;

namespace {

/// Agents 1 and 2 lead two workers each. Agent 6 has the fastest core, and agent 5 the most power.
Fleet fleet_of_two_teams() {
  return Fleet({{.holder = agent(0)},
                {.holder = agent(1)},
                {.holder = agent(2)},
                {.holder = agent(3), .parent = 1, .skills = 1, .speed = 1000},
                {.holder = agent(4), .parent = 1, .skills = 3, .speed = 1000, .paces = {1000, 500}},
                {.holder = agent(5), .parent = 2, .skills = 1, .speed = 1000, .cores = 4},
                {.holder = agent(6), .parent = 2, .skills = 2, .speed = 2000}});
}

/// Each holder, followed by its manager.
std::vector<std::uint32_t> holders_and_managers(const std::vector<OrgNode>& nodes) {
  std::vector<std::uint32_t> all;
  for (const OrgNode& node : nodes) all.insert(all.end(), {index(node.holder), index(nodes[node.parent].holder)});
  return all;
}

}  // namespace

TEST_CASE("fleet: it sums the speeds of all cores for each kind of task") {
  const Fleet fleet = fleet_of_two_teams();
  CHECK(fleet.workers() == 4);
  CHECK(fleet.speed_at(0) == 6000);
  CHECK(fleet.speed_at(1) == 2500);
  CHECK(fleet.speed_at(kNoSkill) == 8000);
  CHECK(fleet.top_speed() == 2000);
}

TEST_CASE("fleet: a part has its workers, the strongest, the fastest and their managers") {
  const Fleet fleet = fleet_of_two_teams();
  CHECK(holders_and_managers(fleet.part_with({}, 1)) == std::vector<std::uint32_t>{0, 0, 2, 0, 5, 2, 6, 2});
  CHECK(holders_and_managers(fleet.part_with({agent(4), agent(9)}, 0)) ==
        std::vector<std::uint32_t>{0, 0, 1, 0, 2, 0, 4, 1, 6, 2});
}

TEST_CASE("open work: a job waits for the unassigned tasks of at least its priority") {
  OpenTaskSums work;
  work.begin(1, 30);
  work.begin(2, 5);
  work.add({1, 0}, {{0, 0}, 10, 1});
  work.add({1, 1}, {{0, 0}, 20, 2});
  work.add({2, 0}, {{1, 0}, 40, 4});
  WorkSums assigned;
  assigned.count({{0, 0}, 10, 1}, 1);

  CHECK(work.unassigned(0, assigned).flops.at(0) == 60);
  CHECK(work.unassigned(0, assigned).bytes == 6);
  CHECK(work.unassigned(1, assigned).tasks == 1);
  CHECK(work.longest_chain_flops() == 30);

  work.end(1);
  CHECK(work.flops() == 40);
  CHECK(work.longest_chain_flops() == 5);
  work.remove({2, 0});
  CHECK(work.unassigned(0, assigned).tasks == 0);
}

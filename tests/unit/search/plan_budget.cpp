// Quorums and fault bounds of groups whose members change.

#include "tools/explorer/generation/plan_budget.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <bit>
#include <string>
#include <vector>

#include "core/member_plan.hpp"
#include "simulator/scenario/load.hpp"
#include "tools/explorer/adversary.hpp"

namespace conclave {
namespace {

Scenario planned_scenario(const std::string& group, const std::string& faults = "[]") {
  const Loaded loaded =
      load_scenario_text("seed: 1\nplatform: { star: { hosts: 8 } }\nheal_at: 2s\nstop_at: 9s\nagents: [{ group: r, " +
                             group + " }]\nfaults: " + faults,
                         "plan.yaml");
  REQUIRE_MESSAGE(loaded.scenario, loaded.errors);
  return *loaded.scenario;
}

constexpr const char* kTwoReplaced =
    "count: 5, stack: [raft], members: 'r[0..2]', changes: [{ at: 1s, add: 'r[3..4]', remove: 'r[0..1]' }]";

TEST_CASE("plan: a joint quorum is a majority of the old and of the new members") {
  const auto plan = planned_scenario(kTwoReplaced).roster.groups().front().plan;
  std::vector<std::uint64_t> minimal;
  int quorums = 0;
  for (std::uint64_t voters = 0; voters < 32; voters++) {
    if (!plan->is_quorum({&voters, 1}, 1)) continue;
    quorums++;
    if (std::ranges::none_of(minimal, [&](std::uint64_t each) { return (each & voters) == each; }))
      minimal.push_back(voters);
  }
  CHECK(quorums == 10);
  CHECK(minimal == std::vector<std::uint64_t>{0b01101, 0b01110, 0b10101, 0b10110, 0b11011});
}

TEST_CASE("plan: a search corrupts two of seven members, but only one of the first four") {
  const Scenario scenario =
      planned_scenario("count: 7, stack: [tendermint], members: 'r[0..3]', changes: [{ at: 1s, add: 'r[4..6]' }]");
  const Adversary adversary = adversary_of(scenario, {}, 0);
  CHECK(adversary.byzantine == 2);
  for (AgentSet agents = 0; agents < 128; agents++) {
    const bool within = std::popcount(agents) <= 2 && std::popcount(agents & 0b1111) <= 1;
    CHECK(adversary.admits(agents) == within);
    CHECK(adversary.admits_crashes(agents, 0) == within);
  }
}

TEST_CASE("plan: a search crashes neither a majority of a configuration nor a newcomer that Raft awaits") {
  const Adversary adversary = adversary_of(planned_scenario(kTwoReplaced), {}, 0);
  for (AgentSet agents = 1; agents < 32; agents++)
    CHECK(adversary.admits_crashes(agents, 0) == (agents == 1 || agents == 2 || agents == 4));
}

TEST_CASE("plan: lasting faults can stall a change, whenever they begin") {
  const auto stalls = [](const std::string& crashed) {
    const std::string faults = "[{ behaviour: crash, at: 5s, agents: '" + crashed + "' }]";
    return plan_may_stall(planned_scenario(kTwoReplaced, faults), {}, 0).has_value();
  };
  CHECK_FALSE(stalls("r[0]"));
  CHECK_FALSE(stalls("r[leader]"));
  CHECK(stalls("r[0..1]"));
  CHECK(stalls("r[3]"));
  CHECK(plan_may_stall(planned_scenario(kTwoReplaced), {.crashes = {"r=2"}}, 0));
}

}  // namespace
}  // namespace conclave

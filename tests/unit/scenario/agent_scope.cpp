// The standing that the behaviours of a scenario give their agents over time.

#include "simulator/run/judge/agent_scope.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <chrono>
#include <string_view>

#include "simulator/scenario/load.hpp"

namespace conclave {
namespace {

/// Returns the standing of replica 1 at this second of a run with these faults.
Standing standing_of_second_replica(std::string_view faults, int second) {
  const Loaded loaded = load_scenario_text(fmt::format(R"(
agents:
  - {{ group: replica, count: 4, stack: [pbft] }}
  - {{ group: client, stack: [consensus_client], workload: {{ requests: 1 }} }}
faults: [{}]
stop_at: 10s
)",
                                                       faults),
                                           "scope.yaml");
  REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);

  AgentScope scope(*loaded.scenario);
  scope.finish(Time(std::chrono::seconds(10)));
  return scope.roster().standing(agent(1), Time(std::chrono::seconds(second)));
}

TEST_CASE("agent scope: an agent is Byzantine from the start of its behaviour on") {
  constexpr std::string_view kFault = "{ behaviour: equivocate, agents: 'replica[1]', from: 2s, until: 4s }";
  CHECK(standing_of_second_replica(kFault, 1) == Standing::cooperative);
  CHECK(standing_of_second_replica(kFault, 3) == Standing::byzantine);
  CHECK(standing_of_second_replica(kFault, 5) == Standing::byzantine);
}

TEST_CASE("agent scope: a silent agent only withholds messages, but stays an attacker") {
  constexpr std::string_view kFault = "{ behaviour: silent, agents: 'replica[1]', from: 2s, until: 4s }";
  CHECK(standing_of_second_replica(kFault, 1) == Standing::cooperative);
  CHECK(standing_of_second_replica(kFault, 3) == Standing::withholding);
  CHECK(standing_of_second_replica(kFault, 5) == Standing::withholding);
}

TEST_CASE("agent scope: neither a crash nor the silence of all agents is an excuse") {
  CHECK(standing_of_second_replica("{ behaviour: crash, agents: 'replica[1]', at: 2s }", 3) == Standing::cooperative);

  constexpr std::string_view kAllSilent =
      "{ behaviour: silent, agents: replica, from: 2s }, { behaviour: silent, agents: client, from: 2s }";
  CHECK(standing_of_second_replica(kAllSilent, 3) == Standing::cooperative);
}

}  // namespace
}  // namespace conclave

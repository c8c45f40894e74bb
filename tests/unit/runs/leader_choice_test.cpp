// Faults of whoever leads at a given time.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "core/faults/fault_events.hpp"
#include "unit/lab/consensus_protocols.hpp"
#include "unit/runs/stage.hpp"

namespace conclave::stage {
namespace {

using namespace std::chrono_literals;

std::string replicas_with(std::string_view stack, std::string_view faults,
                          std::string_view client = "consensus_client") {
  return fmt::format(
      "platform: {{ star: {{ hosts: 8 }} }}\ncrypto: {{ signatures: modelled }}\nstop_at: 20s\nagents:\n"
      "  - {{ group: replica, count: 7, stack: [{}] }}\n"
      "  - {{ group: client, count: 1, stack: [{}], workload: {{ requests: 100, every: 100ms }} }}\nfaults: [{}]\n",
      stack, client, faults);
}

/// For each crash: the agent, the time in milliseconds, and whether that agent sent the last proposal before it.
std::string crashes_in(const std::string& yaml, unsigned threads = 1) {
  return in_child([&] {
    std::string crashes;
    AgentId proposer = kNobody;
    for (const Event& event : play(yaml, {}, {}, threads).events) {
      if (event.kind == EventKind::sent && event.record->meaning().role == MessageRole::proposal)
        proposer = event.agent;
      if (event.kind == EventKind::emitted && event.record->as<FaultInjected>())
        crashes += fmt::format("{}@{}{} ", index(event.agent), nanoseconds(event.time) / 1'000'000,
                               event.agent == proposer ? "*" : "");
    }
    return crashes;
  });
}

constexpr std::string_view kTwoCrashes = R"({ behaviour: crash, agents: "replica[leader]", at: 2050ms }, )"
                                         R"({ behaviour: crash, agents: "replica[leader]", at: 9050ms })";

TEST_CASE("exactly the leader crashes at the given time, in every protocol and executor") {
  for (const std::string& protocol : lab::consensus_protocols(lab::has_one_proposer)) {
    const std::string yaml = replicas_with(protocol, kTwoCrashes);
    const std::string crashes = crashes_in(yaml + "executor: exact\n");
    CAPTURE(crashes);
    REQUIRE(crashes.size() == 16);
    CHECK(crashes == fmt::format("{}@2050* {}@9050* ", crashes[0], crashes[8]));
    CHECK(crashes[0] != crashes[8]);
    CHECK(crashes_in(yaml + "executor: windowed\n", 2) == crashes);
  }
}

TEST_CASE("the leader is found inside a layer") {
  CHECK(crashes_in(replicas_with("exactly_once, pbft", kTwoCrashes, "exactly_once, consensus_client")) ==
        "0@2050 1@9050 ");
}

TEST_CASE("no agent crashes if none leads yet") {
  CHECK(crashes_in(replicas_with("raft", R"({ behaviour: crash, agents: "replica[leader]", at: 1ms })")).empty());
}

TEST_CASE("a fault of the leader cannot begin with the run") {
  CHECK(refusal(replicas_with("raft", R"({ behaviour: crash, agents: "replica[leader]", at: 0s })"))
            .find("no agent is known to lead before the run begins") != std::string::npos);
}

}  // namespace
}  // namespace conclave::stage

// Faults of agents that are named by the part they play.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <string>
#include <vector>

#include "simulator/scenario/load.hpp"

namespace conclave {
namespace {

Loaded load(const std::string& replicas, const std::string& fault) {
  return load_scenario_text(fmt::format(R"(
seed: 1
platform: {{ star: {{ hosts: 5 }} }}
agents:
  - {{ group: replica, count: 4, {} }}
  - {{ group: client, count: 1, stack: [consensus_client], workload: {{ requests: 1 }} }}
faults:
  - {}
stop_at: 1s
)",
                                        replicas, fault),
                            "leaders.yaml");
}

/// The faults as one could have written them, such as `replica[2] {view=2}`.
std::vector<std::string> faults(const std::string& replicas, const std::string& fault) {
  const Loaded loaded = load(replicas, fault);
  REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);
  std::vector<std::string> all;
  for (const Value& entry : loaded.scenario->resolved.find("faults")->items) {
    const Value* agents = entry.find("agents") ? entry.find("agents") : entry.find("senders");
    std::string text = agents->text;
    for (const Value::Entry& key : entry.find("when")->entries) {
      text += " " + key.key + "=" + key.value.text;
      for (const Value& item : key.value.items) text += item.text + ",";
    }
    all.push_back(text);
  }
  return all;
}

using Faults = std::vector<std::string>;

}  // namespace

TEST_CASE("leaders are those of the views that the fault names") {
  const std::string pbft = "stack: [pbft]";
  CHECK(faults(pbft, R"({ behaviour: equivocate, agents: "replica[leader]", when: { view: 2 } })") ==
        Faults{"replica[2] view=2"});
  CHECK(faults(pbft, R"({ behaviour: equivocate, agents: "replica[next_leader]", when: { view: 2..3 } })") ==
        Faults{"replica[3] view=2", "replica[0] view=3"});
  CHECK(faults(pbft, R"({ link: partition, senders: "replica[leader]", when: { view: 0..5, phase: commit } })") ==
        Faults{"replica[0] phase=commit view=0,4,", "replica[1] phase=commit view=1,5,",
               "replica[2] phase=commit view=2", "replica[3] phase=commit view=3"});
}

TEST_CASE("orders of leaders are those of the protocol and its options") {
  const std::string fault = R"({ link: partition, senders: "replica[leader]", when: { view: 1..8 } })";
  CHECK(faults("stack: [hotstuff]", fault) == Faults{"replica[0] view=1..4", "replica[1] view=5..8"});
  CHECK(faults("stack: [hotstuff], hotstuff: { reign: 1, leaders: [3, 3, 1] }", fault) ==
        Faults{"replica[3] view=1..2,4..5,7..8,", "replica[1] view=3,6,"});
}

TEST_CASE("where leaders go by slots too a fault must name them") {
  const std::string tendermint = "stack: [tendermint]";
  CHECK(faults(tendermint, R"({ link: partition, senders: "replica[proposer]", when: { view: 0..1, slot: 1..2 } })") ==
        Faults{"replica[1] view=0 slot=1", "replica[2] view=1 slot=1", "replica[2] view=0 slot=2",
               "replica[3] view=1 slot=2"});
  CHECK(load(tendermint, R"({ link: partition, senders: "replica[proposer]", when: { view: 0 } })")
            .errors.find("the leader changes with the slot") != std::string::npos);
}

TEST_CASE("who is elected is known by its proposals, and honest until then") {
  const std::string fault = R"({ behaviour: crash, agents: "replica[leader]", when: { view: 1 } })";
  CHECK(faults("stack: [raft]", fault) == Faults{"replica role=proposal view=1"});
  const Loaded loaded = load("stack: [raft]", fault);
  REQUIRE(loaded.scenario.has_value());
  CHECK(loaded.scenario->suspects.size() == 4);
  CHECK(loaded.scenario->roster.honest(agent(0)));
  const std::string as_resolved = "{ behaviour: omit, agents: replica, when: { role: proposal, view: 1 }, sends: 50% }";
  CHECK(load("stack: [raft]", as_resolved).scenario->suspects.size() == 4);
  CHECK(load("stack: [pbft]", as_resolved).scenario->suspects.empty());
}

TEST_CASE("who leads must be known before the run") {
  const auto refused = [](const std::string& replicas, const std::string& fault, std::string_view why) {
    const Loaded loaded = load(replicas, fault);
    CHECK_FALSE(loaded.scenario.has_value());
    CHECK_MESSAGE(loaded.errors.find(why) != std::string::npos, loaded.errors);
  };
  const std::string fault = R"({ behaviour: silent, agents: "replica[leader]" })";
  refused("stack: [pbft]", fault, "the fault must say when it applies");
  refused("stack: [pbft]", R"({ link: loss, agents: "replica[leader]", probability: 1%, when: { view: 2.. } })",
          "`when` must say which");
  refused("stack: [raft]", R"({ link: partition, between: ["replica[leader]", client], when: { view: 1 } })",
          "the leader is not known before the run");
  refused("stack: [raft]", R"({ behaviour: crash, agents: "replica[leader]", when: { view: 1, role: vote } })",
          "known by its proposals");
  refused("stack: [pbft]", R"({ behaviour: equivocate, agents: "replicas[leader]", when: { view: 1 } })",
          "unknown group `replicas`");
}

}  // namespace conclave

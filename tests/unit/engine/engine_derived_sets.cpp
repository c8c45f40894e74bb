// The options of single agents, as they are derived and as observers read them, and what follows from `execution`.

#include <doctest/doctest.h>

#include <string>

#include "core/groups/agent_options.hpp"
#include "protocols/consensus/execution_load.hpp"
#include "simulator/engine/setup/derived_options.hpp"
#include "simulator/engine/setup/derived_sets.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// Four replicas with these further keys, whose options are derived for an ideal network.
class DerivedReplicas final : public NetworkEstimate {
 public:
  explicit DerivedReplicas(const std::string& keys) : scenario_(loaded(keys)), options_(scenario_) {
    options_.derive(*this);
  }

  const Value* options(std::string_view group, std::string_view component) const override {
    return options_.find(group, component);
  }
  const Group& group() const { return scenario_.roster.groups().front(); }
  DerivedSets sets() const {
    Advisories advisories;
    const Deployment deployment{.roster = scenario_.roster, .group = group(), .self = agent(0), .estimate = *this};
    return DerivedSets(scenario_.groups.front(), options_.stack(0), deployment, advisories);
  }

 private:
  static Scenario loaded(const std::string& keys) {
    Loaded result = load_scenario_text("agents: [{ group: replica, count: 4, " + keys + " }]\nstop_at: 1s", "s.yaml");
    REQUIRE_MESSAGE(result.scenario.has_value(), result.errors);
    return std::move(result.scenario).value();
  }

  const Scenario scenario_;
  DerivedOptions options_;
};

constexpr const char* kOverlappingEntries = R"(stack: [raft], raft: { election_timeout: 1s }, per_agent: [
    { agents: "replica[1..2]", raft: { election_timeout: 700ms } },
    { agents: "replica[2]", raft: { pre_vote: true }, execution: { per_block: 3ms } }])";

TEST_CASE("derived sets: agents with the same entries share a stack, and the others have none") {
  const DerivedReplicas replicas(kOverlappingEntries);
  const DerivedSets sets = replicas.sets();
  CHECK(sets.stack_of(agent(0)) == nullptr);
  CHECK(sets.stack_of(agent(3)) == nullptr);
  CHECK(sets.description().items.size() == 2);

  const DerivedStack &first = *sets.stack_of(agent(1)), &second = *sets.stack_of(agent(2));
  CHECK(first.number == 1);
  CHECK(second.number == 2);
  CHECK(second.protocol.options.find("election_timeout")->text == "700ms");
  CHECK(second.protocol.options.find("pre_vote")->text == "true");

  CHECK(!first.execution);
  REQUIRE(second.estimate != nullptr);
  CHECK((execution_of(*second.estimate, replicas.group()).value_or(ExecutionSection()).per_block == 3ms));
}

TEST_CASE("agent options: each agent has its own values, and the path of the entry that states them") {
  const DerivedReplicas replicas(kOverlappingEntries);
  const AgentOptions options(replicas, replicas.group());
  CHECK(options.differ());
  CHECK(options.all("raft").size() == 3);
  CHECK(options.all(kExecutionOptions).size() == 1);

  CHECK(options.of(agent(0), "raft")->find("election_timeout")->text == "1s");
  CHECK(options.of(agent(1), "raft")->find("election_timeout")->text == "700ms");
  CHECK(options.of(agent(1), "fifo") == nullptr);

  CHECK(options.path(agent(0), "raft", "election_timeout") == "agents.replica.raft.election_timeout");
  CHECK(options.path(agent(2), "raft", "election_timeout") == "agents.replica.per_agent[0].raft.election_timeout");
  CHECK(options.path(agent(2), "raft", "pre_vote") == "agents.replica.per_agent[1].raft.pre_vote");
}

TEST_CASE("agent options: without entries, all agents have those of the group") {
  const DerivedReplicas replicas("stack: [raft]");
  const AgentOptions options(replicas, replicas.group());
  CHECK(!options.differ());
  CHECK(options.of(agent(3), "raft") == replicas.options("replica", "raft"));
}

TEST_CASE("execution load: a fixed leader fills its blocks only if the lag makes it wait") {
  const auto load = [](const std::string& execution) {
    const DerivedReplicas replicas("stack: [pbft], pbft: { batch: 10, pipeline: 2 }" + execution);
    return ExecutionLoad(replicas, replicas.group());
  };
  CHECK((load("").latency(100) == 0ms));

  const ExecutionLoad unbounded = load(", execution: { per_block: 10ms, per_request: 2ms }");
  CHECK((unbounded.request_cost() == 3ms));
  CHECK((unbounded.ordering_cost() == 0ms));
  CHECK((unbounded.latency(100) == 100 * 10ms + 100 * 2ms));

  const ExecutionLoad bounded = load(", execution: { per_block: 10ms, per_request: 2ms, lag: 0 }");
  CHECK((bounded.ordering_cost() == 3ms));
  CHECK((bounded.latency(100) == (2 + 10) * 10ms + 100 * 2ms));
}

}  // namespace
}  // namespace conclave

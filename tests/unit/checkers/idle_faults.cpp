// What decides whether a fault that never triggered fails its run: its candidates, the draws of the scenario, and the
// kind of its warning.

#include <doctest/doctest.h>

#include <string>

#include "simulator/engine/platform/placement.hpp"
#include "simulator/run/judge/fault_candidates.hpp"
#include "simulator/run/judge/fault_origin.hpp"
#include "simulator/run/judge/spared_faults.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave {
namespace {

using std::chrono::milliseconds;

Scenario replicas_with(const std::string& faults, const std::string& protocol = "pbft") {
  const Loaded loaded =
      load_scenario_text("agents:\n  - { group: replica, count: 4, stack: [" + protocol + "] }\n" +
                             "  - { group: client, stack: [consensus_client], workload: { requests: 1 } }\n" +
                             "faults: [" + faults + "]\n",
                         "test.yaml");
  REQUIRE_MESSAGE(loaded.scenario.has_value(), loaded.errors);
  return *loaded.scenario;
}

/// Shows events to the FaultCandidates of a scenario.
class CandidateRun {
 public:
  explicit CandidateRun(const std::string& faults)
      : scenario(replicas_with(faults)), candidates(scenario, {{"host"}, {}, {0, 0, 0, 0, 0}}, options) {}

  void send(std::uint32_t sender, const char* kind, int at_ms) {
    const RecordType* type = find_record_type(kind);
    candidates.observe({.time = Time(milliseconds(at_ms)),
                        .agent = agent(sender),
                        .kind = EventKind::sent,
                        .message = ++messages_,
                        .type = type,
                        .record = type->make(nullptr)});
  }

  /// Delivers the latest message.
  void deliver(std::uint32_t sender, std::uint32_t receiver, int at_ms) {
    candidates.observe({.time = Time(milliseconds(at_ms)),
                        .agent = agent(receiver),
                        .kind = EventKind::delivered,
                        .peer = agent(sender),
                        .message = messages_});
  }

  const Scenario scenario;
  RunOptions options;
  FaultCandidates candidates;

 private:
  std::uint64_t messages_ = 0;
};

TEST_CASE("FaultCandidates counts the selected messages of a behaviour's agents by their time") {
  CandidateRun run("{ behaviour: omit, agents: 'replica[1]', sends: 1%, kinds: [prepare], from: 10ms, until: 20ms }");
  for (const int at_ms : {9, 10, 19}) run.send(1, "prepare", at_ms);
  run.send(1, "commit", 19);
  run.send(2, "prepare", 19);
  run.send(1, "prepare", 20);

  const CandidateCounts counts = run.candidates.of(0);
  CHECK(counts.before == 1);
  CHECK(counts.during == 2);
  CHECK(counts.after == 1);
  CHECK_FALSE(run.candidates.interests().contains(EventKind::sent));
}

TEST_CASE("FaultCandidates counts only the links of a link fault") {
  CandidateRun run("{ link: loss, probability: 1%, between: ['replica[0]', 'replica[1]'] }");
  run.send(0, "prepare", 1);
  for (const std::uint32_t receiver : {1U, 2U, 3U}) run.deliver(0, receiver, 2);
  CHECK(run.candidates.of(0).during == 1);
}

TEST_CASE("FaultCandidates says that its limit has ended the count") {
  CandidateRun run("{ link: loss, probability: 1% }");
  for (std::uint64_t i = 0; i <= FaultCandidates::kComparisonsMost; i++) {
    if (i == FaultCandidates::kComparisonsMost) CHECK(run.candidates.of(0).is_complete);
    run.deliver(0, 0, 1);
  }

  CHECK_FALSE(run.candidates.of(0).is_complete);
  CHECK(sparing_of(run.scenario.link_faults[0], run.candidates.of(0), run.scenario).value().cause == "limit");
}

TEST_CASE("FaultCandidates finds an attacked role at any agent of the group") {
  CandidateRun run("{ behaviour: withhold_votes, agents: 'replica[1]', from: 1s }");
  run.send(4, "prepare", 1);
  run.send(2, "request", 1);
  CHECK(run.candidates.absent_role(run.scenario.faults[0]) == "proposals or votes");

  run.send(2, "prepare", 1);
  CHECK(run.candidates.absent_role(run.scenario.faults[0]).empty());
}

TEST_CASE("an ordinal is out of reach only far beyond the candidates of one agent") {
  for (const int ordinal : {120, 121}) {
    CandidateRun run("{ behaviour: crash, agents: 'replica[0..1]', when: { nth: " + std::to_string(ordinal) + " } }");
    for (const std::uint32_t sender : {0U, 1U, 1U}) run.send(sender, "prepare", 1);
    CHECK(run.candidates.of(0).is_far_from_first_ordinal() == (ordinal == 121));
  }
}

TEST_CASE("the seed decides the role of an agent that is sampled or that can be elected") {
  const auto rivals = [](const std::string& agents, const std::string& protocol) {
    const Scenario scenario = replicas_with("{ behaviour: crash, when: { role: proposal }, " + agents + " }", protocol);
    return with_rivals(scenario.faults[0], scenario).value_or(BehaviourFault()).agents.size();
  };
  CHECK(rivals("agents: 'replica[1]'", "pbft") == 0);
  CHECK(rivals("agents: replica, count: 1", "pbft") == 4);
  CHECK(rivals("agents: 'replica[1]'", "raft") == 4);
}

TEST_CASE("only a fault after the shortest election timeout could have found a leader") {
  const Scenario scenario = replicas_with("", "raft");
  const Group& replicas = scenario.roster.groups().front();
  CHECK_FALSE(sparing_without_leader(replicas, Time(milliseconds(150)), {.was_led = true}, scenario));
  CHECK(sparing_without_leader(replicas, Time(milliseconds(151)), {}, scenario));
}

TEST_CASE("a random fault excuses a missing leader only if it can have acted before") {
  const auto is_spared = [](const std::string& from, int first_fault_ms) {
    const Scenario scenario = replicas_with("{ link: loss, probability: 5%, from: " + from + " }");
    const LeaderlessRun run{.was_led = true, .first_fault = Time(milliseconds(first_fault_ms))};
    return sparing_without_leader(scenario.roster.groups().front(), Time(milliseconds(500)), run, scenario).has_value();
  };
  CHECK(is_spared("0s", 499));
  CHECK_FALSE(is_spared("0s", 500));
  CHECK_FALSE(is_spared("1s", 0));
}

TEST_CASE("only a certain and earlier crash leaves a fault without agents") {
  const auto is_vain = [](const std::string& crash) {
    const Scenario scenario = replicas_with(
        "{ behaviour: pause, agents: 'replica[3]', at: 2s, lasts: 1s }, { behaviour: crash, " + crash + " }");
    return has_only_crashed_agents(scenario.faults[0], scenario);
  };
  CHECK(is_vain("agents: 'replica[3]', at: 1s"));
  CHECK_FALSE(is_vain("agents: 'replica[3]', at: 4s"));
  CHECK_FALSE(is_vain("agents: 'replica[3]', when: { view: 1 }"));
  CHECK_FALSE(is_vain("agents: 'replica[leader]', at: 1s"));
  CHECK_FALSE(is_vain("agents: replica, count: 4, at: 1s"));
}

TEST_CASE("a warning fails a run by its kind, unless its fault was spared") {
  CHECK(effect_of_warning({"never_awaited", ""}) == WarningEffect::mistake);
  CHECK(effect_of_warning({"idle_behaviour", ""}) == WarningEffect::untested);
  CHECK(effect_of_warning({"idle_behaviour", "", {{std::string(kSparedBy), "chance"}}}) == WarningEffect::none);
  CHECK(effect_of_warning({"random_import", ""}) == WarningEffect::none);
}

}  // namespace
}  // namespace conclave

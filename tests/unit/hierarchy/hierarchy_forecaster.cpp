#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/forecast/forecaster.hpp"
#include "protocols/hierarchy/team/detail/branch_routes.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

/// Agent 2 is 100 ms from the others, which are 10 ms from each other.
class OneDistantMember final : public NetworkEstimate {
 public:
  PathEstimate between(AgentRange, AgentRange) const override { return {.worst = 100ms, .typical = 70ms}; }
  Duration latency(AgentId from, AgentId to) const override {
    return from == agent(2) || to == agent(2) ? 100ms : 10ms;
  }
};

/// A root with two workers, which need 1 ms for each operation. Messages take only their latency.
struct ForecastTree {
  Duration simulated(const std::vector<JobTask>& tasks, const std::vector<AgentId>& plan = {}) const {
    return simulate_tree({tasks, nodes, profiles, facts, network, plan, {}, {}}).value_or(Duration());
  }
  /// The root's prediction for one task on the distant worker.
  Duration expected(std::uint64_t flops, const PredictionQueue& queue = {}) const {
    const PlanningRules rules;
    const JobTable jobs(false);
    const Timetable timetable(std::nullopt);
    Forecaster forecaster({rules, profiles, jobs, timetable}, facts);
    forecaster.set_network(network);
    return forecaster.expect({}, {.tasks = {{.flops = flops}}}, nodes, {agent(2)}, {}, queue).makespan;
  }

  const OneDistantMember estimate{};
  MemberNetwork network{estimate, {agent(0), 3}, agent(0)};
  std::vector<OrgNode> nodes{{.holder = agent(0)},
                             {.position = 1, .holder = agent(1), .skills = 1, .speed = 1000},
                             {.position = 2, .holder = agent(2), .skills = 1, .speed = 1000}};
  Profiles profiles{{agent(0), {.abilities = {100}}}, {agent(1), {}}, {agent(2), {}}};
  PredictionFacts facts{
      .latency = 70ms, .bandwidth = Bandwidth{UINT64_MAX / 2}, .limits = {.window = 2, .lead_needs = 1}};
};

}  // namespace

TEST_CASE("member network: unequal latencies or links make a network uneven") {
  ForecastTree tree;
  CHECK_FALSE(tree.network.is_even(tree.nodes));
  tree.nodes[0].link = tree.nodes[1].link = 1000;
  CHECK(MemberNetwork().is_even(tree.nodes));
  tree.nodes[2].link = 500;
  CHECK_FALSE(MemberNetwork().is_even(tree.nodes));
}

TEST_CASE("branch routes: an uneven network adds both directions of every hop, and an even one only the first hop") {
  ForecastTree tree;
  BranchRoutes routes(70ms, Bandwidth{8'000'000});
  const BranchRoutes::Bytes bytes{.ahead = 4000, .input = 1000, .result = 2000};
  routes.reset({}, tree.nodes);
  CHECK(routes.delay(agent(2), bytes) == 70ms + 4ms + 1ms);
  tree.nodes[2].link = 4'000'000;
  routes.reset(tree.network, tree.nodes);
  CHECK(routes.delay(agent(2), bytes) == 200ms + 4ms + 6ms);
  CHECK(routes.least_delay(bytes) == 20ms + 4ms + 3ms);
  tree.nodes[1].skills = 0;
  tree.nodes[2].parent = 1;
  routes.reset(tree.network, tree.nodes);
  CHECK(routes.delay(agent(1), {}) == 220ms);
}

TEST_CASE("tree simulation: each order and result takes the latency of its own route") {
  const std::vector<JobTask> chain{{.flops = 1000}, {.flops = 1000, .after = {0}}};
  CHECK(ForecastTree().simulated(chain, {agent(1), agent(1)}) == 2s + 4 * 10ms);
  CHECK(ForecastTree().simulated(chain, {agent(1), agent(2)}) == 2s + 2 * 10ms + 2 * 100ms);
}

TEST_CASE("tree simulation: a review avoids its author, although the other worker is slow and distant") {
  ForecastTree tree;
  tree.nodes[2].speed = 250;
  std::vector<JobTask> tasks{{.flops = 1000}, {.flops = 1000, .after = {0}}};
  CHECK(tree.simulated(tasks) == 2s + 4 * 10ms);
  tasks[1].details = TaskDetails{.origin = TaskOrigin::review, .creator = 0};
  CHECK(tree.simulated(tasks) == 1s + 2 * 10ms + 4s + 2 * 100ms);
}

TEST_CASE("tree simulation: with a window of 1, a worker waits for a round trip after each task") {
  ForecastTree tree;
  tree.nodes.pop_back();
  const std::vector<JobTask> tasks(3, {.flops = 1000});
  CHECK(tree.simulated(tasks) == 3s + 2 * 10ms);
  tree.facts.limits.window = 1;
  CHECK(tree.simulated(tasks) == 3s + 6 * 10ms);
}

TEST_CASE("forecaster: on an uneven network, the simulation counts if it differs by over 5% or risks a deadline") {
  ForecastTree tree;
  CHECK(tree.expected(1000) == 1s + 2 * 100ms);
  CHECK(tree.expected(2000) == 2s + 2 * 70ms);
  CHECK(tree.expected(2000, {.has_deadline = true}) == 2s + 2 * 100ms);
  tree.network = {};
  CHECK(tree.expected(1000) == 1s + 2 * 70ms);
}

}  // namespace conclave

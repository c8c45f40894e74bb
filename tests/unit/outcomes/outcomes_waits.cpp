// The parts of run/waits/ that need no run: the parents of steps, the ends of units, and the sums of paths.

#include <doctest/doctest.h>

#include <numeric>
#include <vector>

#include "observers/ledgers/work_account.hpp"
#include "observers/ledgers/work_ends.hpp"
#include "simulator/run/waits/loss_log.hpp"
#include "simulator/run/waits/step_graph.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/run/waits/wait_sums.hpp"

namespace conclave {
namespace {

Time at_ns(std::int64_t ns) {
  return Time(Duration(ns));
}

void add_two_parts(WaitSums& sums, std::int64_t travel_ns, std::int64_t link_ns) {
  sums.count_unit(Duration(travel_ns + link_ns));
  const std::vector<PathSegment> path{{at_ns(link_ns), at_ns(link_ns + travel_ns), {}, WaitPart::travel},
                                      {at_ns(0), at_ns(link_ns), {}, WaitPart::link}};
  sums.add_path(path);
}

TEST_CASE("waits: rounded parts add up to the mean latency") {
  WaitSums sums;
  add_two_parts(sums, 1, 2);
  add_two_parts(sums, 2, 1);

  const WaitBreakdown mean = sums.breakdown();
  CHECK(mean.latency == Duration(3));
  CHECK(std::accumulate(mean.parts.begin(), mean.parts.end(), Duration::zero()) == Duration(3));
  CHECK(mean.of(WaitPart::timer) == Duration::zero());
}

TEST_CASE("waits: a sample gives its shares of the latency of all units") {
  WaitSums sums;
  add_two_parts(sums, 30, 10);
  sums.count_unit(Duration(120));

  const WaitBreakdown mean = sums.breakdown();
  CHECK(mean.walked == 1);
  CHECK(mean.of(WaitPart::travel) == Duration(60));
  CHECK(mean.of(WaitPart::link) == Duration(20));
}

TEST_CASE("waits: the parent of a message is its sender, among steps that sent nothing") {
  StepLog log;
  log.agents.resize(2);
  for (const std::uint64_t first : {0U, 0U, 2U, 2U}) log.agents[0].steps.push_back({.first_message = first});
  log.agents[1].steps.push_back({.number = 1, .source = 0, .input = LoggedStep::Input::message});

  CHECK(StepGraph(log).origin({AgentId{1}, 0}).parent == StepId{AgentId{0}, 1});
}

TEST_CASE("waits: the parent of a timer is its last earlier setting, however many lie between") {
  for (const std::uint32_t others : {0U, 500U}) {
    StepLog log;
    AgentSteps& agent = log.agents.emplace_back();
    agent.steps.resize(3);
    agent.steps.push_back({.number = 9, .source = 4, .input = LoggedStep::Input::timer});

    const TimerKey key{.name = 4, .id = 9};
    agent.starts = {{.key = key, .step = 0},
                    {.key = key, .step = 1},
                    {.key = key, .step = 2, .kind = LoggedStart::Kind::computation}};
    for (std::uint32_t i = 0; i < others; i++) agent.starts.push_back({.key = {.name = 5, .id = i}, .step = 2});
    agent.starts.push_back({.key = key, .step = 3});

    CHECK(StepGraph(log).origin({AgentId{0}, 3}).parent == StepId{AgentId{0}, 1});
  }
}

TEST_CASE("waits: units that end at one instant find their own events") {
  EventPlace event;
  event.time = at_ns(5);
  event.agent = AgentId{0};

  WorkEnds ends;
  event.number = 10;
  ends.add(event, AgentId{0}, 2);
  event.number = 12;
  ends.add(event, AgentId{0}, 1);
  ends.close();

  const auto event_of = [&](std::uint64_t number, Time ended) {
    return ends.find({.owner = AgentId{0}, .number = number, .peer = AgentId{7}, .ended = ended}).number;
  };
  CHECK(event_of(1, at_ns(5)) == 12);
  CHECK(event_of(2, at_ns(5)) == 10);
  CHECK(event_of(2, at_ns(6)) == 0);
}

TEST_CASE("waits: a fault is the reason for an attempt only if it has stopped all its copies") {
  const Circumstance lost{Circumstance::What::lost, kNobody, 0}, cut{Circumstance::What::cut, kNobody, 1};
  StoppedCopies copies;
  copies.add(lost, 2);
  CHECK(copies.reason_for_all(2) == lost);
  CHECK_FALSE(copies.reason_for_all(3));

  copies.add(cut);
  copies.add(lost);
  CHECK_FALSE(copies.reason_for_all(4));
}

TEST_CASE("waits: only paths that read them make a run measure") {
  CHECK(names_waits("max(work_timing.requests.waits.timers[].mean_ns)"));
  CHECK_FALSE(names_waits("work_timing.waits.latency_ns.mean"));
  CHECK_FALSE(names_waits("work_timing.requests.wait_ns.mean"));
  CHECK(depends_on_waits("advisories[0].kind"));
  CHECK_FALSE(depends_on_waits("performance.latency_ns.p99"));
}

}  // namespace
}  // namespace conclave

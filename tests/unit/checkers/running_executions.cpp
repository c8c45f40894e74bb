// The executions that a fault destroys, and those that still advance.

#include "observers/ledgers/running_executions.hpp"

#include <doctest/doctest.h>

using namespace conclave;
using namespace std::chrono_literals;

TEST_CASE("running executions: an outage destroys only the unfinished ones of its worker") {
  using Task = RunningExecutions::Task;
  Roster roster;
  roster.add("worker", 3, "bidder");
  const FaultTimeline faults(roster);

  RunningExecutions executions;
  for (std::uint32_t worker = 0; worker < 3; worker++) executions.begin(AgentId{worker}, {7, worker});
  executions.begin(AgentId{1}, {8, 0});
  executions.end(AgentId{1}, {8, 0});
  executions.end(AgentId{0}, {7, 1});  // Another worker has this task.

  CHECK(executions.apply_fault({.time = Time(1s), .agent = AgentId{1}, .kind = EventKind::restarted}).empty());
  const Event outage{.time = Time(2s), .agent = AgentId{1}, .kind = EventKind::stopped};
  CHECK((executions.apply_fault(outage) == std::vector<Task>{{7, 1}}));
  CHECK(executions.apply_fault(outage).empty());
  CHECK((executions.advancing(faults, Time(3s)) == std::set<Task>{{7, 0}, {7, 2}}));
}

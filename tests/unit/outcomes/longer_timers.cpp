#include "simulator/run/waits/longer_timers.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace conclave {
namespace {

using namespace std::chrono_literals;

constexpr AgentId kPolledServer{0}, kPollingOwner{1};

/// The agent sets a timer at its start, and sends something when it expires.
AgentSteps steps_around_timer(Duration length) {
  AgentSteps steps;
  steps.steps.emplace_back();
  steps.steps.push_back(
      {.arrived = Time(length), .done = Time(length), .input = LoggedStep::Input::timer, .sends = true});
  steps.starts.push_back({.key = {}, .after = length});
  return steps;
}

/// True if the server's timer takes the time of the owner's, which lasts 100 ms.
bool is_blamed_on_server(Duration of_server, Duration latency, const std::vector<AgentId>& groups_on_path) {
  Roster roster;
  roster.add("server", 1, "traffic");
  roster.add("owner", 1, "traffic");
  StepLog log;
  log.agents.push_back(steps_around_timer(of_server));
  log.agents.push_back(steps_around_timer(100ms));
  log.stack_element = [](AgentId, std::uint32_t) { return StackElement(); };

  StepGraph graph(log);
  TimerCatalog catalog(graph, roster, ideal_network());
  const FaultTimeline timeline(roster);
  const LossLog losses;
  const PathWalker walker(graph, catalog, timeline, losses, {});
  FaultFinder faults(roster, graph, walker, timeline, losses);
  LongerTimers timers(roster, graph, catalog, faults, {}, {});

  const StepId expiry{kPollingOwner, 1};
  const EndedUnit unit{.owner = kPollingOwner, .offered = kStartOfRun, .ended = Time(latency), .last = expiry};
  const PathSegment poll{kStartOfRun, Time(100ms), expiry, WaitPart::timer,
                         catalog.role_of(kPollingOwner, log.agents[1].starts[0]).timer};
  const LongerTimers::Expiry* found = timers.find(unit, poll, groups_on_path);
  return found && found->step.agent == kPolledServer;
}

TEST_CASE("longer timers: a poll waits for a timer of over twice its length that acts on the unit's path in time") {
  const std::vector<AgentId> both{kPolledServer, kPollingOwner};
  CHECK(is_blamed_on_server(201ms, 1s, both));
  CHECK(!is_blamed_on_server(200ms, 1s, both));
  CHECK(!is_blamed_on_server(2s, 1s, both));
  CHECK(!is_blamed_on_server(201ms, 1s, {kPollingOwner}));
}

}  // namespace
}  // namespace conclave

// The owners whose work a system has stopped serving.

#include "simulator/run/results/work/owner_service.hpp"

#include <doctest/doctest.h>

#include <chrono>

namespace conclave {
namespace {

Time after_seconds(int count) {
  return Time(std::chrono::seconds(count));
}

/// Two clients are offered a request in each of 64 seconds. Those of client 1 during `unserved` stay open.
OwnerService service_of_two_clients(TimeWindow unserved) {
  Roster roster;
  roster.add("client", 2, "consensus_client");
  const FaultTimeline faults(roster);

  const WorkAccount account({}, faults, [&](Time, const WorkAccount::Visit& visit) {
    for (const AgentId client : roster.groups().front().agents)
      for (int second = 0; second < 64; second++) {
        WorkUnit unit{.owner = client, .offered = after_seconds(second), .started = after_seconds(second)};
        if (client == agent(0) || !unserved.contains(unit.offered))
          unit.end(unit.offered + std::chrono::milliseconds(5), true);
        visit(unit);
      }
  });
  return {account, after_seconds(64), {kStartOfRun, after_seconds(64)}};
}

TEST_CASE("owner service: an outage is a quarter of the period without a completion, and concerns only its owner") {
  const OwnerService service = service_of_two_clients({after_seconds(10), after_seconds(26)});
  CHECK(service.had_outage(agent(1)));
  CHECK_FALSE(service.had_outage(agent(0)));

  CHECK_FALSE(service_of_two_clients({after_seconds(10), after_seconds(25)}).had_outage(agent(1)));
}

TEST_CASE("owner service: only the owner's own later completions show that it is served again") {
  const OwnerService service = service_of_two_clients({after_seconds(60), kNever});
  CHECK(service.has_served_since({.owner = agent(1), .offered = after_seconds(59)}));
  CHECK_FALSE(service.has_served_since({.owner = agent(1), .offered = after_seconds(60)}));
  CHECK(service.has_served_since({.owner = agent(0), .offered = after_seconds(60)}));
}

}  // namespace
}  // namespace conclave

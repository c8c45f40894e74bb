#include "observers/ledgers/consensus/lost_quorums.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string>

namespace conclave {
namespace {

/// The host of the replica with rank r goes off after r + 1 seconds, for the first `outages` ranks.
Time loss_of_quorum(const Roster& roster, std::uint32_t outages) {
  FaultTimeline faults(roster);
  for (std::uint32_t rank = 0; rank < outages; rank++)
    faults.observe({.time = Time(std::chrono::seconds(rank + 1)), .agent = agent(rank), .kind = EventKind::stopped});
  return quorum_lost_at(roster.groups().front(), faults, ideal_network(), Time(std::chrono::minutes(1)));
}

Roster seven_replicas(const std::string& protocol) {
  Roster roster;
  roster.add("replica", 7, protocol);
  return roster;
}

TEST_CASE("lost quorums: the quorum is lost with the first replica that the protocol cannot spare") {
  CHECK(loss_of_quorum(seven_replicas("pbft"), 2) == kNever);
  CHECK(loss_of_quorum(seven_replicas("pbft"), 5) == Time(std::chrono::seconds(3)));
  CHECK(loss_of_quorum(seven_replicas("raft"), 3) == kNever);
  CHECK(loss_of_quorum(seven_replicas("raft"), 5) == Time(std::chrono::seconds(4)));
}

TEST_CASE("lost quorums: a replica counts as up if it is Byzantine or may restart") {
  Roster roster = seven_replicas("pbft");
  SUBCASE("Byzantine") {
    roster.mark_faulty(agent(0));
  }
  SUBCASE("restart") {
    roster.plan_fault(agent(0), {"crash_recover", {kStartOfRun, kNever}});
  }

  CHECK(loss_of_quorum(roster, 3) == kNever);
  CHECK(loss_of_quorum(roster, 4) == Time(std::chrono::seconds(4)));
}

}  // namespace
}  // namespace conclave

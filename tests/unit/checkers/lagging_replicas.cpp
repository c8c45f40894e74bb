#include "observers/ledgers/consensus/lagging_replicas.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <vector>

namespace conclave {
namespace {

TEST_CASE("checkers: a replica is behind from the time of the first slot that it lacks") {
  using std::chrono::seconds;
  Roster roster;
  roster.add("replica", 3, "pbft");
  const RunFacts facts{.roster = roster, .seed = 1, .heal_at = kStartOfRun, .stop_at = kNever};
  const FaultTimeline faults(roster);
  const MemberChanges changes(facts);
  LaggingReplicas replicas(roster, faults, changes);
  const auto by = [](std::uint32_t rank) {
    Event event{};
    event.agent = agent(rank);
    return event;
  };
  const std::vector<LaggingReplicas::ExecutedSlot> slots{{1, 4, Time(seconds(1))}, {2, 3, Time(seconds(2))}};
  replicas.on_executed(by(0), 1);
  replicas.on_executed(by(0), 2);
  replicas.on_executed(by(1), 1);
  replicas.on_decided(by(2), 2);  // It cannot execute this slot without the first.
  const Group& group = roster.groups().front();
  const auto lag_at = [&](int second) {
    return replicas.lag(group, slots, Time(seconds(second)), false).value_or(LaggingReplicas::Lag());
  };
  CHECK(lag_at(2).replicas == std::vector{agent(2)});
  CHECK(lag_at(3).replicas == std::vector{agent(1), agent(2)});
  CHECK(lag_at(3).missing_requests == 7);
  replicas.on_checkpointed(by(2), 2);
  CHECK(lag_at(3).last == agent(1));
  CHECK(lag_at(3).first_missing_slot == 2);
  CHECK(replicas.reached_by_all(group, Time(seconds(3))) == 1);
}

}  // namespace
}  // namespace conclave

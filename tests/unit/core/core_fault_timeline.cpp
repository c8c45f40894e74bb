#include <doctest/doctest.h>

#include <string>

#include "core/faults/fault_events.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {
namespace {

Time at_second(int second) {
  return Time(std::chrono::seconds(second));
}

Event injected_at(int second, std::string behaviour, std::string what) {
  FaultInjected fault;
  fault.behaviour = std::move(behaviour);
  fault.what = std::move(what);
  return {.time = at_second(second), .agent = agent(0), .kind = EventKind::emitted, .record = share(std::move(fault))};
}

TEST_CASE("fault timeline: an agent is down during crashes, pauses and outages, but not while it is slow") {
  Roster roster;
  roster.add("peer", 2, "traffic");
  roster.mark(agent(0), FaultClass::benign);
  roster.plan_fault(agent(0), {"pause", {at_second(5), at_second(7)}});
  FaultTimeline timeline(roster);
  timeline.observe(injected_at(1, "crash_recover", "crashed"));
  timeline.observe({.time = at_second(2), .agent = agent(0), .kind = EventKind::stopped});
  timeline.observe(injected_at(3, "crash_recover", "recovered, state lost"));
  timeline.observe({.time = at_second(4), .agent = agent(0), .kind = EventKind::restarted});
  timeline.observe(injected_at(5, "pause", "paused"));
  timeline.observe(injected_at(8, "slow", "slowed"));
  timeline.observe(injected_at(9, "crash", "crashed"));

  std::string down;
  for (int second = 0; second <= 10; second++) down += timeline.down(agent(0), at_second(second)) ? 'x' : '.';
  CHECK(down == ".xxx.xx..xx");
  CHECK(timeline.up_since(agent(0), at_second(8)) == at_second(7));
  CHECK(timeline.up_since(agent(0), at_second(9)) == kNever);
  CHECK(timeline.lost_state(agent(0), {at_second(3), at_second(4)}));
  CHECK_FALSE(timeline.lost_state(agent(0), {at_second(4), kNever}));
  CHECK_FALSE(timeline.was_down(agent(1), {}));
}

TEST_CASE("fault timeline: a benign agent is truthful, and a Byzantine one stays Byzantine") {
  Roster roster;
  roster.add("peer", 2, "traffic");
  roster.mark_faulty(agent(1));
  for (const AgentId id : {agent(0), agent(1)}) roster.mark(id, FaultClass::benign);
  const FaultTimeline timeline(roster);
  CHECK_FALSE(roster.honest(agent(0)));
  CHECK(timeline.live(agent(0), kStartOfRun));
  CHECK_FALSE(timeline.live(agent(1), kStartOfRun));
}

}  // namespace
}  // namespace conclave

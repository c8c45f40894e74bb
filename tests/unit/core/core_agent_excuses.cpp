#include <doctest/doctest.h>

#include "core/faults/agent_excuses.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {
namespace {

constexpr Time excuse_time(int second) {
  return Time(std::chrono::seconds(second));
}

/// Both agents are silent from 2 s to 3 s and from 7 s to 8 s, but only the first one retries.
Roster twice_silent_agents() {
  Roster roster;
  roster.declare_retries(roster.add("client", 1, "consensus_client"));
  roster.add("peer", 1, "traffic");
  for (const AgentId id : {agent(0), agent(1)})
    for (const int start : {7, 2})
      roster.plan_period(id, Standing::withholding, {excuse_time(start), excuse_time(start + 1)});
  return roster;
}

TEST_CASE("agent excuses: the excuse of work is permanent unless it ends and the owner retries") {
  Roster roster = twice_silent_agents();
  const AgentExcuses excuses(roster);
  const TimeWindow open{excuse_time(1), excuse_time(20)};

  CHECK(excuses.for_work(agent(0), open).period.from == excuse_time(2));
  CHECK_FALSE(excuses.for_work(agent(0), open).is_permanent);
  CHECK(excuses.for_work(agent(1), open).is_permanent);
  CHECK_FALSE(excuses.for_work(agent(1), open, agent(0)).is_permanent);
  CHECK_FALSE(excuses.for_work(agent(1), {excuse_time(3), excuse_time(6)}));
  CHECK_FALSE(excuses.for_work(kNobody, open));
  CHECK_FALSE(AgentExcuses(roster, Standing::byzantine).for_work(agent(0), open));

  roster.plan_standing(agent(0), Standing::byzantine, excuse_time(10));
  CHECK(excuses.for_work(agent(0), open).is_permanent);
  CHECK(excuses.for_event(agent(0), kNever).period.from == excuse_time(10));
}

TEST_CASE("agent excuses: that of an event ends with the behaviour, and that of a state one bound later") {
  Roster roster = twice_silent_agents();
  const AgentExcuses excuses(roster);
  CHECK(excuses.for_event(agent(1), excuse_time(2)));
  CHECK_FALSE(excuses.for_event(agent(1), excuse_time(3)));

  roster.advance(excuse_time(7));
  CHECK(excuses.for_event(agent(1)));
  CHECK_FALSE(excuses.for_event(agent(1)).is_permanent);

  const TimeWindow allowed{excuse_time(1), excuse_time(3)};
  const Duration within = std::chrono::seconds(2);
  CHECK(excuses.for_state(agent(1), allowed, within, excuse_time(4)));
  CHECK_FALSE(excuses.for_state(agent(1), allowed, within, excuse_time(5)));
  CHECK_FALSE(excuses.for_state(agent(1), {kStartOfRun, excuse_time(1)}, within, excuse_time(4)));
}

TEST_CASE("agent excuses: each excuse before the deadline starts the bound again") {
  const Roster roster = twice_silent_agents();
  const FaultTimeline faults(roster);
  const auto due = [&](AgentId owner, int offered, int within) {
    return work_deadline({.owner = owner, .offered = excuse_time(offered)}, std::chrono::seconds(within), kStartOfRun,
                         faults);
  };

  CHECK(due(agent(0), 0, 1) == excuse_time(1));
  CHECK(due(agent(0), 1, 3) == excuse_time(6));
  CHECK(due(agent(0), 2, 3) == excuse_time(6));
  CHECK(due(agent(0), 1, 5) == excuse_time(13));
  CHECK(due(agent(1), 1, 3) == kNever);
}

}  // namespace
}  // namespace conclave

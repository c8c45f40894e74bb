#include <doctest/doctest.h>

#include "core/faults/agent_excuses.hpp"
#include "core/faults/standings.hpp"
#include "core/roster.hpp"

namespace conclave {
namespace {

constexpr Time kFirstAttack{std::chrono::seconds(1)}, kSecondAttack{std::chrono::seconds(2)};

bool excuses_work(const Standings& standings, AgentId id, TimeWindow open) {
  return static_cast<bool>(AgentExcuses(standings, Standing::excused).for_work(id, open));
}

Time excused_for_good_since(const Standings& standings, AgentId id) {
  return AgentExcuses(standings, Standing::excused).for_event(id, kNever).period.from;
}

TEST_CASE("standings: a standing begins at its time, includes the milder ones and never improves") {
  Standings standings;
  standings.plan(agent(1), Standing::cooperative, kStartOfRun);
  CHECK(standings.empty());
  standings.plan(agent(1), Standing::byzantine, kSecondAttack);
  standings.plan(agent(1), Standing::withholding, kFirstAttack);
  standings.plan(agent(1), Standing::excused, kSecondAttack);
  CHECK(standings.at(agent(1), kFirstAttack - Duration(1)) == Standing::cooperative);
  CHECK(standings.at(agent(1), kFirstAttack) == Standing::withholding);
  CHECK(standings.at(agent(1), kSecondAttack) == Standing::byzantine);
  CHECK(standings.since(agent(1), Standing::excused) == kFirstAttack);
  for (const AgentId other : {agent(0), agent(2), kNobody}) CHECK(standings.at(other, kNever) == Standing::cooperative);
}

TEST_CASE("standings: a loss excuses only the work that was open then, and an attack all later work") {
  Standings standings;
  standings.plan(agent(0), Standing::excused, kFirstAttack);
  standings.extend_excuse(agent(0), kFirstAttack);
  CHECK(excuses_work(standings, agent(0), {kStartOfRun, kFirstAttack}));
  CHECK_FALSE(excuses_work(standings, agent(0), {kStartOfRun, kFirstAttack - Duration(1)}));
  CHECK_FALSE(excuses_work(standings, agent(0), {kSecondAttack, kNever}));
  standings.plan(agent(0), Standing::withholding, kSecondAttack);
  CHECK(excuses_work(standings, agent(0), {kSecondAttack, kNever}));
}

TEST_CASE("standings: an attack that ends excuses only its own period, unless it is Byzantine") {
  const TimeWindow between{kFirstAttack, kSecondAttack - Duration(1)};
  Standings standings;
  standings.plan_period(agent(0), Standing::withholding, {kStartOfRun, kFirstAttack});
  CHECK(excuses_work(standings, agent(0), {kFirstAttack - Duration(1), kNever}));
  CHECK(standings.at(agent(0), kSecondAttack) == Standing::withholding);
  CHECK(excused_for_good_since(standings, agent(0)) == kNever);

  standings.plan_period(agent(0), Standing::withholding, {kSecondAttack, kNever});
  CHECK_FALSE(excuses_work(standings, agent(0), between));
  CHECK(excused_for_good_since(standings, agent(0)) == kSecondAttack);

  standings.plan_period(agent(0), Standing::excused, between);
  CHECK(excuses_work(standings, agent(0), between));
  CHECK_FALSE(AgentExcuses(standings, Standing::withholding).for_work(agent(0), between));

  standings.plan_period(agent(0), Standing::withholding, {kFirstAttack, kSecondAttack});
  CHECK(excused_for_good_since(standings, agent(0)) == kStartOfRun);

  standings.plan_period(agent(1), Standing::byzantine, {kStartOfRun, kFirstAttack});
  CHECK(excuses_work(standings, agent(1), between));
}

TEST_CASE("standings: a roster and its parts take an agent for Byzantine once its time has come") {
  Roster roster;
  roster.add("peer", 2, "traffic");
  const std::size_t first_group = 0;
  const Roster part = roster.part({&first_group, 1});
  roster.plan_standing(agent(0), Standing::byzantine, kSecondAttack);
  roster.plan_standing(agent(1), Standing::withholding, kFirstAttack);
  roster.advance(kFirstAttack);
  CHECK(part.cooperative(agent(0)));
  CHECK(part.truthful(agent(0)));
  CHECK(part.is_attacker(agent(1)));
  roster.advance(kSecondAttack);
  CHECK_FALSE(part.truthful(agent(0)));
  CHECK(part.truthful_at(agent(0), kFirstAttack));
  CHECK(part.truthful(agent(1)));
}

TEST_CASE("standings: a behaviour's traits give its standing, and an unknown one is Byzantine") {
  for (const char* name : {"crash", "omit", "delay"}) CHECK(standing_under(name) == Standing::cooperative);
  CHECK(standing_under("silent") == Standing::withholding);
  for (const char* name : {"replay", "unknown"}) CHECK(standing_under(name) == Standing::byzantine);
}

}  // namespace
}  // namespace conclave

// The end of a run: `stop_at`, the requests of agents, and the point at which a rule has settled it.
#include <doctest/doctest.h>

#include "simulator/engine/state/ending.hpp"

using namespace conclave;
using namespace std::chrono_literals;

TEST_CASE("ending: the earliest request ends the run one latency later, whatever the order of the calls") {
  Ending ending(Time(10s));
  CHECK(ending.last_instant() == Time(10s));
  CHECK_FALSE(ending.is_by_agent());

  ending.request(AgentId{2}, Time(3s), 1ms);
  ending.request(AgentId{1}, Time(2s), 1ms);
  ending.request(AgentId{0}, Time(4s), 1ms);

  CHECK(ending.is_by_agent());
  CHECK(ending.early_end().by == AgentId{1});
  CHECK(ending.last_instant() == Time(2001ms));
  CHECK(ending.stop_at() == Time(10s));
}

TEST_CASE("ending: a long latency delays the end by at most 10 ms, and never beyond `stop_at`") {
  Ending early(Time(10s));
  early.request(AgentId{0}, Time(2s), 1s);
  CHECK(early.last_instant() == Time(2010ms));

  Ending late(Time(10s));
  late.request(AgentId{0}, Time(9995ms), 1s);
  CHECK(late.last_instant() == Time(10s));
}

TEST_CASE("ending: a rule ends the run just before its pause, unless it only records the point") {
  Ending ending(Time(10s));

  ending.settle({.at = Time(5s), .events = 7}, false);
  CHECK(ending.settled().at == Time(5s));
  CHECK(ending.settled().events == 7);
  CHECK(ending.last_instant() == Time(10s));

  ending.settle({.at = Time(5s), .events = 7}, true);
  CHECK(ending.last_instant() == Time(5s) - 1ns);
  CHECK_FALSE(ending.is_by_agent());
}

#include <doctest/doctest.h>

#include <vector>

#include "simulator/engine/agents/reconnection_schedule.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// Three peers are a third of this group.
ReconnectionSchedule schedule_of_seven() {
  Roster roster;
  roster.add("replica", 7, "pbft");
  return ReconnectionSchedule(roster.groups().front());
}

TEST_CASE("reconnections: a cut counts if it ends while a third of the group is out of reach") {
  ReconnectionSchedule schedule = schedule_of_seven();
  schedule.add_cut(agent(0), {Time(1s), Time(2s)}, 2);
  schedule.add_cut(agent(1), {Time(1s), kNever}, 6);
  schedule.add_cut(agent(2), {Time(1s), Time(3s)}, 2);
  schedule.add_cut(agent(2), {Time(2s), Time(4s)}, 1);

  for (const std::uint32_t untold : {0U, 1U, 3U}) CHECK(schedule.times_of(agent(untold)).empty());
  CHECK((schedule.times_of(agent(2)) == std::vector{Time(3s)}));
}

TEST_CASE("reconnections: a replica is told more often the more its links still lose") {
  const auto notices = [](Duration from, std::int64_t peers, double share) {
    ReconnectionSchedule schedule = schedule_of_seven();
    schedule.add_cut(agent(0), {Time(1s), Time(2s)}, 6);
    schedule.add_lasting_loss(agent(0), Time(from), peers, share);
    return schedule.times_of(agent(0));
  };

  CHECK((notices(0s, 6, 0.01) == std::vector{Time(2s), Time(3s)}));
  CHECK(std::ssize(notices(0s, 6, 0.9)) == 1 + ReconnectionSchedule::kRepeatsMax);
  CHECK(notices(0s, 2, 0.9).size() == 1);
  CHECK(notices(5s, 6, 0.9).size() == 1);
}

}  // namespace
}  // namespace conclave

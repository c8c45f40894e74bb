#include <doctest/doctest.h>

#include "protocols/hierarchy/team/detail/reservation.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("reservation: a task waits for its cores and for its memory") {
  const Reservation::Running running{{Time(10s), {3, 1}}, {Time(20s), {1, 6}}};
  CHECK(Reservation::earliest({4, 1}, {4, 1}, running, Time(1s))->start() == Time(1s));
  CHECK(Reservation::earliest({6, 1}, {4, 1}, running, Time(1s))->start() == Time(10s));
  CHECK(Reservation::earliest({1, 4}, {4, 1}, running, Time(1s))->start() == Time(20s));
  CHECK(Reservation::earliest({6, 1}, {4, 1}, running, Time(15s))->start() == Time(15s));
  CHECK_FALSE(Reservation::earliest({9, 1}, {4, 1}, running, Time(1s)).has_value());
}

TEST_CASE("reservation: only a task that outlasts it uses up what is spare") {
  Reservation slot = *Reservation::earliest({6, 0}, {3, 0}, {{Time(10s), {5, 0}}}, Time(1s));
  CHECK_FALSE(slot.admits({3, 0}, Time(11s)));

  slot.note_backfill({3, 0}, Time(10s));
  CHECK(slot.admits({2, 0}, Time(30s)));
  slot.note_backfill({2, 0}, Time(30s));
  CHECK_FALSE(slot.admits({1, 0}, Time(30s)));
}

}  // namespace conclave

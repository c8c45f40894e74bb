#include <doctest/doctest.h>

#include "protocols/hierarchy/team/detail/memory_bookings.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("memory bookings: a task starts when enough of the others have ended") {
  MemoryBookings memory;
  memory.book(Time(10s), 4, 8, Time());
  memory.book(Time(20s), 3, 8, Time());
  CHECK(memory.first_fit(1, 8, Time(1s)) == Time(1s));
  CHECK(memory.first_fit(5, 8, Time(1s)) == Time(10s));
  CHECK(memory.first_fit(6, 8, Time(1s)) == Time(20s));

  memory.release(Time(20s), 3);
  CHECK(memory.first_fit(6, 8, Time(1s)) == Time(10s));
}

TEST_CASE("memory bookings: a task that waits for memory holds up the later ones") {
  MemoryBookings memory;
  memory.book(Time(10s), 6, 8, Time());
  CHECK(memory.unblocked(Time(1s)) == Time(1s));

  memory.book(Time(20s), 6, 8, Time());
  CHECK(memory.unblocked(Time(1s)) == Time(10s));
  memory.release(Time(20s), 6);
  CHECK(memory.unblocked(Time(1s)) == Time(1s));
}

}  // namespace conclave

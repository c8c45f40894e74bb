#include "simulator/run/waits/open_periods.hpp"

#include <doctest/doctest.h>

#include "simulator/run/waits/served_periods.hpp"

namespace conclave {

TEST_CASE("open periods are joined in any order, and do not cover their ends") {
  using namespace std::chrono_literals;
  OpenPeriods open;
  open.add({Time(5s), Time(6s)});
  open.add({Time(1s), Time(3s)});
  open.add({Time(2s), Time(2500ms)});
  open.add({Time(6s), Time(7s)});

  CHECK(open.count() == 2);
  for (const int second : {2, 6}) CHECK(open.covers(Time(second * 1s)));
  for (const int second : {0, 1, 3, 4, 5, 7}) CHECK(!open.covers(Time(second * 1s)));
}

TEST_CASE("a window has a served period only if that lies strictly inside it") {
  using namespace std::chrono_literals;
  ServedPeriods served;
  served.add({Time(3s), Time(4s)});
  served.add({Time(2s), Time(9s)});

  CHECK(served.any_within({Time(1s), Time(5s)}));
  CHECK(!served.any_within({Time(1s), Time(4s)}));
  CHECK(!served.any_within({Time(3s), Time(10s)}));
}

}  // namespace conclave

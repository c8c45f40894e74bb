#include "simulator/run/waits/open_periods.hpp"

#include <doctest/doctest.h>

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

}  // namespace conclave

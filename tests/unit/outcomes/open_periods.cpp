#include "simulator/run/waits/open_periods.hpp"

#include <doctest/doctest.h>

namespace conclave {

TEST_CASE("open periods are joined in any order") {
  using namespace std::chrono_literals;
  OpenPeriods open;
  open.add({Time(5s), Time(6s)});
  open.add({Time(1s), Time(3s)});
  open.add({Time(2s), Time(2500ms)});
  open.add({Time(6s), Time(7s)});

  CHECK(open.count() == 2);
}

}  // namespace conclave

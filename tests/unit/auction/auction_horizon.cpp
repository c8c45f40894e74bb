// The latest time at which an agent of CBBA may reach a task that it has won.

#include <doctest/doctest.h>

#include "protocols/auction/cbba/horizon.hpp"

namespace conclave {

TEST_CASE("bundle horizon: the legs of a planned tour shrink as the bundle grows") {
  BundlePace pace{.capacity = 100, .first_leg_s = 5, .leg_s = 4, .work_s = 1};
  CHECK(pace.arrival_s(0) == 5);
  CHECK(pace.arrival_s(99) == 5 + 99 * 4 + 99);

  pace.plans_tour = true;
  CHECK(pace.arrival_s(2) == 5 + 2 * 4 + 2);
  CHECK(pace.arrival_s(99) == 5 + 11.25 * 4 + 99);
}

TEST_CASE("bundle horizon: tasks go to the agents that reach them first, while those have room") {
  const BundlePace near{.capacity = 4, .work_s = 10}, far{.capacity = 2, .first_leg_s = 1000, .work_s = 10};
  CHECK(latest_shared_arrival_s({near, near}, 6) == 20);
  CHECK(latest_shared_arrival_s({far, near}, 4) == 30);
  CHECK(latest_shared_arrival_s({far, near}, 5) == 1000);
  CHECK(latest_shared_arrival_s({far, near}, 50) == 1010);
}

}  // namespace conclave

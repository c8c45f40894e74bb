#include <doctest/doctest.h>

#include <chrono>

#include "observers/outcomes/hierarchy/host_rent.hpp"

using namespace conclave;

TEST_CASE("host rent: a host is paid once for overlapping periods, at its highest price") {
  const auto hours = [](int from, int until) {
    return TimeWindow{kStartOfRun + std::chrono::hours(from), kStartOfRun + std::chrono::hours(until)};
  };
  const PriceRate one{.millionths_per_hour = 1'000'000}, two{.millionths_per_hour = 2'000'000};

  HostRent rent;
  rent.add(0, one, hours(2, 5));
  rent.add(0, two, hours(0, 3));
  rent.add(0, one, hours(7, 8));
  rent.add(1, one, hours(0, 4));

  CHECK(rent.hosts() == 2);
  CHECK(rent.amount() == doctest::Approx(2 * 6 + 4).scale(0));
}

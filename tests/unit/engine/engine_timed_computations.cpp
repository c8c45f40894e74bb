#include <doctest/doctest.h>

#include <chrono>
#include <vector>

#include "simulator/engine/platform/timed_computations.hpp"

using namespace conclave;
using namespace std::chrono_literals;

TEST_CASE("timed computations: they end in the order of their times, and leave what they have not done") {
  TimedComputations timed;
  timed.begin({.ticket = 1, .host = 7, .flops = 3000}, 1000, Time(1s));
  timed.begin({.ticket = 2, .host = 7, .flops = 4000, .threads = 2}, 1000, Time(1s));
  timed.begin({.ticket = 3, .host = 8, .flops = UINT64_MAX}, 1, Time(1s));
  CHECK(timed.on_host(7) == std::vector<Ticket>{1, 2});
  CHECK(timed.next() == 2);
  CHECK(timed.next_end() == Time(3s));

  CHECK(timed.take(2, Time(3s)).flops == 0);
  CHECK(timed.take(1, Time(3500ms)).flops == 500);
  CHECK(timed.on_host(7).empty());
  CHECK(timed.next_end() == kNever);
}

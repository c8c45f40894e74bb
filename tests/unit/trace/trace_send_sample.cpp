#include <doctest/doctest.h>

#include "simulator/trace/counters/send_sample.hpp"

namespace conclave {

TEST_CASE("send sample: the weights add up to the number of messages, also of a kind that recurs periodically") {
  constexpr std::uint64_t kMessages = 16'000;
  for (const std::uint64_t period : {1, 2, 3, 16}) {
    std::uint64_t total = 0;
    for (std::uint64_t i = 0; i < kMessages; i++) total += send_weight(agent(3), i * period, 99, 100);
    CHECK(total > kMessages * 99 / 100);
    CHECK(total < kMessages * 101 / 100);
    CHECK(send_weight(agent(3), period, 100, 100) == 1);
  }
}

}  // namespace conclave

// The history of receipts forgets only what no awaited message needs.

#include "checkers/delivery/receipt_history.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>

using namespace conclave;
using namespace std::chrono_literals;

TEST_CASE("a steady stream behind a lost message keeps two receipts") {
  ReceiptHistory history;
  const Time lost = kStartOfRun + 10s;
  for (Time sent = kStartOfRun; sent < kStartOfRun + 1000s; sent += 1s) {
    history.await(sent);
    if (sent != lost) history.add(sent, sent + 5ms);
  }
  CHECK(history.kept_receipts() == 2);
  CHECK(history.last_of_older(lost) == kStartOfRun + 9005ms);
  CHECK(history.has_newer(lost));
}

TEST_CASE("in every order of arrival, an awaited message knows the last receipt of an older one") {
  const std::array<Duration, 6> sent{1s, 2s, 3s, 3s, 4s, 5s};
  std::array<std::size_t, 6> order{0, 1, 2, 3, 4, 5};
  do {
    ReceiptHistory history;
    for (const Duration each : sent) history.await(kStartOfRun + each);
    std::array<Duration, 6> expected{};
    Duration now = 10s;
    for (std::size_t step = 0; step < order.size(); step++, now += 1s) {
      history.add(kStartOfRun + sent[order[step]], kStartOfRun + now);
      for (std::size_t later = step + 1; later < order.size(); later++) {
        if (sent[order[step]] <= sent[order[later]]) expected[later] = now;
        REQUIRE(history.last_of_older(kStartOfRun + sent[order[later]]) == kStartOfRun + expected[later]);
      }
      REQUIRE(history.kept_receipts() <= order.size() - step);
    }
  } while (std::ranges::next_permutation(order).found);
}

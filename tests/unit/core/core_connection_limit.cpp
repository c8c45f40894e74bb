// The socket buffers limit each TCP connection of a path, however fast its links are.

#include <doctest/doctest.h>

#include <chrono>

#include "core/estimate.hpp"
#include "core/estimates/relay_estimate.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// Warm connections between two groups of four, each of which carries 3 MB in a round trip of 240 ms.
PathEstimate long_fast_path() {
  return {.senders = {.count = 4},
          .receivers = {.count = 4},
          .worst = 120ms,
          .bandwidth = {10'000'000'000},
          .window_bytes = 3'000'000,
          .connection = {100'000'000}};
}

TEST_CASE("connection limit: each window after the first takes a round trip") {
  CHECK(long_fast_path().message({.bytes = 1'000'000}) == 120ms + 800us);
  CHECK(long_fast_path().message({.bytes = 33'000'000}) == 120ms + 10 * 240ms);
}

TEST_CASE("connection limit: connections run side by side, and the messages of one follow each other") {
  CHECK(long_fast_path().broadcast({.bytes = 33'000'000}) == 120ms + 10 * 240ms);
  CHECK(long_fast_path().fan_in({.bytes = 3'000'000}, 44) == 120ms + 10 * 240ms);
}

TEST_CASE("connection limit: slow start ends at the largest window") {
  PathEstimate cold = long_fast_path();
  cold.initial_window = 10;
  CHECK(cold.message({.bytes = 330'000'000}) - cold.message({.bytes = 30'000'000}) == 100 * 240ms);
}

TEST_CASE("connection limit: relays forward a payload hop by hop, but fragments use many connections") {
  PathEstimate direct = long_fast_path();
  direct.receivers.count = 30;
  CHECK(relayed_path(direct, {.hops = 4, .copies = 6}).connection == Bandwidth{25'000'000});
  CHECK(relayed_path(direct, {.hops = 2, .copies = 3, .bulk_origin_copies = 3}).connection == Bandwidth{500'000'000});
}

}  // namespace
}  // namespace conclave

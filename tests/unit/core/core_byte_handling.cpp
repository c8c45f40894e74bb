// Estimates charge the receiver of a message for its bytes.

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

#include "core/estimate.hpp"
#include "core/estimates/relay_estimate.hpp"

namespace conclave {

TEST_CASE("the time for bytes is rounded up, and saturates") {
  using namespace std::chrono_literals;
  CHECK(time_for_bytes(14500us, 500'000) == 7250us);
  CHECK(time_for_bytes(1ns, 1) == 1ns);
  CHECK(time_for_bytes(1s, 0) == 0ns);
  CHECK(time_for_bytes(0s, UINT64_MAX) == 0ns);
  CHECK(time_for_bytes(kLongestDuration, UINT64_MAX) == kLongestDuration);
}

TEST_CASE("only the receivers of a path spend time on the bytes of its messages") {
  using namespace std::chrono_literals;
  const PathEstimate path{.senders = {.count = 4, .handling_per_mb = 1s},
                          .receivers = {.count = 3, .handling = 1ms, .handling_per_mb = 10ms},
                          .worst = 5ms};
  const MessageEstimate large{.bytes = 2'000'000};

  CHECK(path.message(large) == 5ms + 21ms);
  CHECK(path.broadcast(large) == 5ms + 21ms);
  CHECK(path.fan_in(large) == 5ms + 4 * 21ms);
  CHECK(path.receivers.handling_rate() == Bandwidth{800'000'000});

  // A link of that rate needs as long again.
  PathEstimate linked = path;
  linked.bandwidth = {800'000'000};
  CHECK(linked.pair_bandwidth() == Bandwidth{400'000'000});

  // Two relays and the receiver handle the bytes.
  CHECK(relayed_path(path, {.hops = 3, .copies = 1}).receivers.handling_per_mb == 30ms);
}

}  // namespace conclave

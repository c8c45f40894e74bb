// One host sends a large message to each of many others, over cold TCP connections in a star.
#pragma once

#include <cstdint>
#include <vector>

#include "performance/bench/bench.hpp"

namespace conclave::bench {

struct FanOut {
  std::uint32_t receivers = 50;
  std::uint64_t bytes = 4'000'000;  ///< for each of them
  std::uint32_t latency_ms = 10;    ///< of each access link
  std::uint32_t mbit = 1000;
};

/// The same in ns-3, packet by packet; empty unless libns3-dev is installed. The work is the payload received.
std::vector<Case> fan_out_by_peers(const FanOut& fan_out);

}  // namespace conclave::bench

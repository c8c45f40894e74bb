// A fixed loop that tells how fast the machine is at the moment. Like a simulation, it pops events from a heap and
// updates state that exceeds the caches. Never change it: the records of all releases are in its unit.

#include <cstdint>
#include <ctime>
#include <functional>
#include <queue>
#include <vector>

#include "performance/bench/bench.hpp"

namespace conclave::bench {

double calibration_seconds() {
  constexpr std::size_t kStateWords = 1 << 21, kPendingEvents = 10'000, kSteps = 500'000;
  std::vector<std::uint64_t> state(kStateWords, 1);
  std::priority_queue<std::uint64_t, std::vector<std::uint64_t>, std::greater<>> events;
  for (std::uint64_t time = 0; time < kPendingEvents; time++) events.push(time);
  const std::clock_t start = std::clock();
  std::uint64_t hash = 0;
  for (std::size_t step = 0; step < kSteps; step++) {
    const std::uint64_t now = events.top();
    events.pop();
    std::uint64_t& word = state[(hash >> 32) % kStateWords];
    word = hash = (hash + word + now) * 0x9e3779b97f4a7c15;
    events.push(now + (hash >> 44));
  }
  [[maybe_unused]] const volatile std::uint64_t result = hash;
  return static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

}  // namespace conclave::bench

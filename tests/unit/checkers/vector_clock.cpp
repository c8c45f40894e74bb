// Clocks of any width, and their short snapshots, hold what a plain array would.

#include "observers/checkers/delivery/vector_clock.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <vector>

#include "core/random.hpp"

namespace conclave {

TEST_CASE("vector clocks are joined as plain arrays are") {
  constexpr std::uint32_t kEntries = 1500;
  constexpr std::size_t kClocks = 6;
  constexpr std::array<std::uint32_t, 6> kLargest{255, 256, 300, 65'535, 65'536, 4'000'000'000};
  for (std::uint64_t seed = 0; seed < 12; seed++) {
    Random random(Stream(seed, "clocks"));
    std::array<VectorClock, kClocks> clocks;
    std::vector plain(kClocks, std::vector<std::uint32_t>(kEntries));

    for (int step = 0; step < 40; step++) {
      // Only the first clock gets wide entries of its own. The later seeds fill the clocks.
      const std::size_t from = random.below(kClocks);
      for (std::uint64_t left = seed < 6 ? 1 : 60; left > 0; left--) {
        const auto entry = static_cast<std::uint32_t>(random.below(kEntries));
        plain[from][entry] = from == 0 ? kLargest[seed % 6] : static_cast<std::uint32_t>(1 + random.below(255));
        clocks[from].set(entry, plain[from][entry]);
      }

      const std::size_t to = random.below(kClocks);
      const ClockSnapshot snapshot(clocks[from]);
      clocks[to].join(snapshot);
      std::size_t wrong = 0;
      for (std::uint32_t entry = 0; entry < kEntries; entry++) {
        plain[to][entry] = std::max(plain[to][entry], plain[from][entry]);
        if (snapshot.at(entry) != plain[from][entry] || clocks[to].at(entry) != plain[to][entry]) wrong++;
      }
      REQUIRE(wrong == 0);
    }
  }
}

}  // namespace conclave

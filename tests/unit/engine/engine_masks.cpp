// Masks by ranges are the masks that a table would hold.

#include <doctest/doctest.h>

#include <array>

#include "core/random.hpp"
#include "simulator/engine/network/masks.hpp"

namespace conclave {

TEST_CASE("masks of ranges are those of a table") {
  constexpr std::uint32_t kNumbers = 40;
  for (std::uint64_t seed = 0; seed < 500; seed++) {
    const Stream draws(seed, "masks");
    std::array<std::uint32_t, kNumbers> table{};
    Masks masks;
    CHECK(masks.empty());
    for (std::uint32_t i = 0; i < 12; i++) {
      const auto first = static_cast<std::uint32_t>(draws.at(3 * i) % kNumbers);
      const auto end = first + static_cast<std::uint32_t>(draws.at(3 * i + 1) % (kNumbers + 1 - first));
      const std::uint32_t bit = 1u << draws.at(3 * i + 2) % 4;
      masks.add(first, end, bit);
      for (std::uint32_t number = first; number < end; number++) table[number] |= bit;
    }
    for (std::uint32_t number = 0; number < kNumbers; number++) CHECK(masks.of(number) == table[number]);
    CHECK(masks.of(kNumbers + 5) == 0);
  }
}

}  // namespace conclave

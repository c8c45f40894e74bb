// The byte budget and the order of peers that retransmission uses.

#include <doctest/doctest.h>

#include <set>

#include "protocols/consensus/pacing.hpp"

namespace conclave {

TEST_CASE("pacing: the first item always fits a budget, later ones only as far as it reaches") {
  ByteBudget budget(100);
  CHECK(budget.take(60));
  CHECK_FALSE(budget.take(41));
  CHECK(budget.take(40));
  ByteBudget exceeded(100);
  CHECK(exceeded.take(1000));
  CHECK_FALSE(exceeded.take(1));
}

TEST_CASE("pacing: a rotation visits every peer once, and any 4 successive peers include both halves") {
  for (std::uint32_t count = 1; count <= 300; count++) {
    CAPTURE(count);
    const PeerRotation rotation(count);
    std::set<std::uint32_t> visited;
    for (std::uint64_t position = 1000; position < 1000 + count; position++) {
      visited.insert(rotation.at(position));
      std::set<bool> halves;
      for (std::uint64_t i = 0; i < 4; i++) halves.insert(rotation.at(position + i) < count / 2);
      if (count > 1) CHECK(halves.size() == 2);
    }
    CHECK(visited.size() == count);
    CHECK(*visited.rbegin() == count - 1);
  }
}

}  // namespace conclave

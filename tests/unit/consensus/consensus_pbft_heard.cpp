// What a replica of PBFT remembers of the others' progress is what a plain table of numbers would tell.

#include <doctest/doctest.h>

#include <algorithm>

#include "core/random.hpp"
#include "protocols/consensus/pbft/heard.hpp"

using namespace conclave;

TEST_CASE("pbft knows which slot enough replicas have reached however far off they are") {
  constexpr std::uint32_t kReplicas = 50;
  Random random(Stream(1, "heard"));
  for (const std::uint32_t witnesses : {1u, 2u, 17u, 50u}) {
    Heard heard(witnesses);
    std::vector<std::uint64_t> model(kReplicas);
    std::uint64_t front = 0;  // where most are
    for (int i = 0; i < 20'000; i++) {
      const std::uint64_t reach[] = {3, 200, 600, 1'000'000};
      const auto rank = static_cast<std::uint32_t>(random.below(kReplicas));
      const std::uint64_t sequence =
          (front > 5 ? front - 5 : 0) + random.below(reach[rank < witnesses / 2 ? random.below(4) : 0]);
      heard.note(rank, kReplicas, sequence);
      model[rank] = std::max(model[rank], sequence);
      if (random.below(20) == 0) front += random.below(100) == 0 ? random.below(2'000) : random.below(3);
      std::vector<std::uint64_t> ranked = model;
      std::nth_element(ranked.begin(), ranked.begin() + (witnesses - 1), ranked.end(), std::greater<>());
      REQUIRE(heard.reached() == ranked[witnesses - 1]);
    }
    CHECK(heard.reached() > 1'000);
  }
}

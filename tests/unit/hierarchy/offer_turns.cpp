#include "protocols/hierarchy/offer_turns.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace conclave {

TEST_CASE("the overdue jobs of a backlog take turns") {
  using Jobs = std::vector<std::uint64_t>;
  constexpr std::uint64_t kFirstInLine = OfferTurns::kTurns;
  OfferTurns turns;
  const auto offered = [&] {
    Jobs jobs;
    while (const auto job = turns.next_turn()) jobs.push_back(*job);
    return jobs;
  };
  for (std::uint64_t job = 0; job < kFirstInLine + 4; job++) {
    for (std::uint32_t i = 0; i < OfferTurns::kFreeRepeats; i++) REQUIRE(turns.on_timeout(job));
    REQUIRE(!turns.on_timeout(job));
    REQUIRE(offered() == (job < kFirstInLine ? Jobs{job} : Jobs{}));
  }

  SUBCASE("an expiry passes the turn on") {
    turns.on_timeout(0);
    CHECK(offered() == Jobs{kFirstInLine});
  }
  SUBCASE("an end gives two turns to jobs that are still open") {
    turns.on_end(kFirstInLine);
    CHECK(offered() == Jobs{kFirstInLine + 1, kFirstInLine + 2});
  }
  SUBCASE("a new root gets all jobs") {
    turns.on_new_root();
    CHECK(offered().size() == 4);
  }
}

}  // namespace conclave

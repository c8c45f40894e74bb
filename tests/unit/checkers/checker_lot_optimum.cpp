// The optimum of a lot, and the sample of the checks that cannot try all bids.

#include <doctest/doctest.h>

#include <algorithm>

#include "core/distribution.hpp"
#include "core/random.hpp"
#include "observers/checkers/auction/lot_optimum.hpp"
#include "observers/checkers/auction/suspects_first.hpp"

namespace conclave {

namespace {

/// Tries all assignments of the tasks from `task` on.
Millionths enumerated_optimum(const LotSavings& savings, std::size_t task, std::size_t tasks) {
  if (task == tasks) return 0;
  Millionths best = enumerated_optimum(savings, task + 1, tasks);
  for (const auto& [bidder, row] : savings) {
    LotSavings others = savings;
    others.erase(bidder);
    best = std::max(best, row[task] + enumerated_optimum(others, task + 1, tasks));
  }
  return best;
}

}  // namespace

TEST_CASE("lot optimum: the total and all contributions are those of an enumeration") {
  for (std::uint64_t seed = 0; seed < 200; seed++) {
    const Stream words(seed, "savings");
    const std::size_t tasks = 1 + seed % 4;
    LotSavings savings;
    for (std::uint32_t bidder = 0; bidder < seed / 4 % 6; bidder++)
      for (std::size_t task = 0; task < tasks; task++)
        savings[agent(bidder)].push_back(static_cast<Millionths>(draw_below(words.child(bidder).at(task), 12)) - 3);

    const LotOptimum optimum(savings, tasks);
    REQUIRE(optimum.total() == enumerated_optimum(savings, 0, tasks));
    for (const auto& [bidder, row] : savings) {
      LotSavings others = savings;
      others.erase(bidder);
      REQUIRE(optimum.contribution(bidder) == optimum.total() - enumerated_optimum(others, 0, tasks));
    }
  }
}

TEST_CASE("suspects first: the suspects get the budget first, and the rest is spread evenly") {
  using Sample = std::set<std::size_t>;
  CHECK(sample_suspects_first({99, 98, 99}, 100, 4) == Sample{0, 49, 98, 99});
  CHECK(sample_suspects_first({7, 5, 3}, 100, 2) == Sample{5, 7});
  CHECK(sample_suspects_first({}, 3, 4) == Sample{0, 1, 2});
}

}  // namespace conclave

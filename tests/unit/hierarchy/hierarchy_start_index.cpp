// The lower bounds on when workers can start a task.

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/random.hpp"
#include "protocols/hierarchy/team/detail/start_index.hpp"

using namespace conclave;

TEST_CASE("a class of needs rounds the memory down by less than a fifth") {
  for (std::uint64_t memory = 1; memory < 5000; memory++) {
    const std::uint64_t rounded = StartIndex::class_of({.memory = memory}).memory;
    REQUIRE(rounded <= memory);
    REQUIRE(5 * rounded > 4 * memory);
  }
}

TEST_CASE("the root of a start index has the best bounds, however many changes its class has missed") {
  const Stream draws(1, "start_index");
  std::uint64_t drawn = 0;
  const auto below = [&](std::uint64_t end) { return static_cast<std::uint32_t>(draws.at(drawn++) % end); };

  for (const std::uint32_t workers : {1U, 5U, 16U}) {
    StartIndex starts;
    std::vector<StartIndex::Bound> bounds(workers);
    const auto bound_of = [&](std::uint32_t position) { return bounds[position]; };

    for (int change = 0; change < 2000; change++) {
      const std::uint32_t changed = below(workers);
      bounds[changed] = {Time(Duration(below(1000))), Time(Duration(below(1000))), agent(changed), below(1000)};
      starts.note_change(changed, workers);

      // The second class is so rare that the index forgets changes before it is asked again.
      const StartIndex::Needs needs{.cores = change % 200 == 0 ? 2U : 1U};
      const StartIndex::Bound root = starts.tree_of(needs, workers, bound_of)[1];
      REQUIRE(root.start == std::ranges::min(bounds, {}, &StartIndex::Bound::start).start);
      REQUIRE(root.worker == std::ranges::min(bounds, {}, &StartIndex::Bound::free).worker);
      REQUIRE(root.speed == std::ranges::max(bounds, {}, &StartIndex::Bound::speed).speed);
    }
  }
}

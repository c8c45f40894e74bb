#include "simulator/run/causes/minimiser.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "core/random.hpp"

namespace conclave {
namespace {

/// A predicate that is not monotone: the whole list fails, and a third of its parts.
bool fails_by_hash(const Positions& part, std::size_t count, std::uint64_t seed) {
  for (const std::size_t position : part) seed = mix(seed + position + 1);
  return part.size() == count || mix(seed) % 3 == 0;
}

TEST_CASE("the minimiser finds a few positions among many in few trials") {
  for (const Positions& needed : {Positions{}, Positions{0}, Positions{999}, Positions{3, 500, 501}}) {
    int trials = 0;
    const auto fails = [&](const Positions& part) {
      trials++;
      return std::ranges::includes(part, needed);
    };
    CHECK(minimise(all_positions(1000), fails) == needed);
    CHECK(trials < 60);
  }
}

TEST_CASE("the minimiser keeps the order, and the earlier of two alternatives") {
  CHECK(minimise({7, 2, 5, 1}, [](const Positions& part) { return part.size() >= 2; }) == Positions{7, 2});
}

TEST_CASE("the minimiser ends with the last failing candidate, of which no position can be removed, at any width") {
  for (std::uint64_t seed = 0; seed < 300; seed++) {
    const std::size_t count = seed % 20;
    const auto fails = [&](const Positions& part) { return fails_by_hash(part, count, seed); };
    const Positions minimal = minimise(all_positions(count), fails);
    for (const std::size_t position : minimal) {
      Positions rest = minimal;
      std::erase(rest, position);
      CHECK(!fails(rest));
    }
    Positions adopted = all_positions(count);
    const auto first_failing = [&](const std::vector<Positions>& batch) -> std::optional<std::size_t> {
      CHECK(batch.size() <= (std::ranges::count(batch, Positions{}) > 0 ? 1 : 3));
      const auto first = std::ranges::find_if(batch, fails);
      if (first == batch.end()) return std::nullopt;
      adopted = *first;
      return first - batch.begin();
    };
    CHECK(minimise(all_positions(count), 3, first_failing) == minimal);
    CHECK(adopted == minimal);
  }
}

}  // namespace
}  // namespace conclave

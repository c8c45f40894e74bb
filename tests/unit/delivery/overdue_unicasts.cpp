#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "protocols/delivery/causal/causal_unicasts.hpp"

namespace conclave {
namespace {

TEST_CASE("delivery: overdue unicasts agree with two maps, for headers in any order") {
  OverdueUnicasts overdue;
  std::map<CausalStream, std::uint64_t> open, delivered;
  std::uint64_t state = 1;
  const auto below = [&](std::uint32_t limit) {
    state = state * 48271 % 2147483647;
    return static_cast<std::uint32_t>(state % limit);
  };
  for (std::uint64_t step = 1; step < 400; step++) {
    CausalCounts header(below(30));
    for (CausalCount& count : header) count = {agent(below(9)), 1, agent(below(9)), step + below(20)};
    if (below(2) == 0) std::ranges::stable_sort(header, {}, &CausalCount::stream);
    const bool retires = below(3) == 0;
    retires ? overdue.retire_all(header) : overdue.add_all(header);
    for (const CausalCount& count : header) {
      std::uint64_t& highest = (retires ? delivered : open)[count.stream()];
      highest = std::max(highest, count.count);
    }
    std::erase_if(open, [&](const auto& entry) { return entry.second <= delivered[entry.first]; });
    std::vector<std::pair<const CausalStream, std::uint64_t>> found;
    for (const CausalCount& count : overdue.all()) found.emplace_back(count.stream(), count.count);
    REQUIRE(std::ranges::equal(found, open));
  }
}

}  // namespace
}  // namespace conclave

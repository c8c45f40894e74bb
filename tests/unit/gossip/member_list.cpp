#include "protocols/membership/member_list.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

using namespace conclave;

TEST_CASE("a member list finds every entry, in whichever order its members were accused") {
  constexpr std::uint32_t kFirst = 500, kMembers = 101;

  // The strides give an ascending, a scattered and a descending order.
  for (const std::uint32_t stride : {1U, 37U, kMembers - 1}) {
    MemberList list(kMembers);
    std::vector<std::uint32_t> incarnations(kMembers);

    for (std::uint32_t count = 1; count <= kMembers; count++) {
      const std::uint32_t accused = count * stride % kMembers;
      incarnations[accused] = count;
      list.set({agent(kFirst + accused), count, MemberState::suspect, agent(kFirst)}, kStartOfRun);

      std::vector<std::uint32_t> found(kMembers);
      for (std::uint32_t rank = 0; rank < kMembers; rank++) found[rank] = list[agent(kFirst + rank)].incarnation;
      REQUIRE((found == incarnations));
    }
    CHECK(std::ranges::is_sorted(list.differences(), {}, &MemberList::Entry::member));
  }
}

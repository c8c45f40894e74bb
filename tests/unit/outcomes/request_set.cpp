#include "observers/ledgers/request_set.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <set>

#include "core/random.hpp"

namespace conclave {
namespace {

TEST_CASE("request set: requests in order can lose their last one, and get it back") {
  RequestSet requests;
  CHECK(requests.first_absent() == 1);

  for (std::uint64_t number = 1; number <= 3; number++) requests.add(number);
  requests.add(2);
  CHECK(requests.first_absent() == 4);
  CHECK(!requests.contains(0));

  requests.remove(3);
  CHECK(requests.contains(2));
  CHECK(!requests.contains(3));

  requests.add(3);
  CHECK(requests.first_absent() == 4);
}

TEST_CASE("request set: it has the members of a std::set under random changes") {
  constexpr std::uint64_t kNumbers = 8;
  for (std::uint64_t seed = 0; seed < 50; seed++) {
    Random random(Stream(seed, "request set"));
    RequestSet requests;
    std::set<std::uint64_t> model;

    for (int step = 0; step < 40; step++) {
      const std::uint64_t changed = random.below(2) == 0 ? requests.first_absent() : 1 + random.below(kNumbers);
      if (random.below(4) == 0) {
        requests.remove(changed);
        model.erase(changed);
      } else {
        requests.add(changed);
        model.insert(changed);
      }

      std::uint64_t first_absent = 1;
      while (model.contains(first_absent)) first_absent++;
      REQUIRE(requests.first_absent() == first_absent);
      for (std::uint64_t number = 0; number <= first_absent + kNumbers; number++)
        REQUIRE(requests.contains(number) == model.contains(number));
    }
  }
}

}  // namespace
}  // namespace conclave

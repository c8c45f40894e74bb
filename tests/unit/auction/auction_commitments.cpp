// What a bidder can promise beside what it has promised.

#include <doctest/doctest.h>

#include "protocols/auction/bidding/commitments.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("commitments: a further task waits for all work that is promised, less what is done of it") {
  Commitments commitments(1);
  const Time now{10s};
  CHECK(commitments.ahead(now) == 0s);
  commitments.promise(1, 4s, 0s);
  commitments.promise(2, 3s, 5s);
  CHECK(commitments.ahead(now) == 7s);
  commitments.begin(1);
  commitments.run(1, now);
  CHECK(commitments.ahead(now + 3s) == 4s);
  CHECK(commitments.ahead(now + 9s) == 3s);  // it is done sooner than it might be
  commitments.end(2);
  CHECK(commitments.ahead(now) == 4s);
}

TEST_CASE("commitments: no promise is made that one before could not bear, until that has begun") {
  Commitments commitments(1);
  const Time now{10s};
  commitments.promise(1, 4s, 5s);
  CHECK(commitments.bears(now, 5s));
  CHECK(!commitments.bears(now, 6s));
  commitments.promise(2, 3s, 9s);
  CHECK(commitments.bears(now, 2s));
  CHECK(!commitments.bears(now, 3s));
  commitments.begin(1);
  CHECK(commitments.bears(now, 5s));  // now only the second could be late
  CHECK(!commitments.bears(now, 6s));
}

TEST_CASE("commitments: two cores do it in half the time") {
  Commitments commitments(2);
  commitments.promise(1, 4s, 3s);
  commitments.promise(2, 4s, 3s);
  CHECK(commitments.ahead(Time{}) == 4s);
  CHECK(commitments.bears(Time{}, 2s));
  CHECK(!commitments.bears(Time{}, 3s));
}

TEST_CASE("commitments: what has ended, run or not, is work no more") {
  Commitments commitments(2);
  const Time now{10s};
  for (const std::uint64_t number : {1, 2, 3, 4}) commitments.promise(number, 2s, 8s);
  for (const std::uint64_t number : {1, 2}) commitments.begin(number), commitments.run(number, now);
  commitments.end(3);
  commitments.end(3);
  CHECK(commitments.ahead(now + 1s) == 2s);
  commitments.end(1);
  CHECK(commitments.ahead(now + 1s) == 1500ms);
  CHECK(commitments.bears(now + 1s, 15s));
  CHECK(!commitments.bears(now + 1s, 16s));
  commitments.end(4);
  CHECK(commitments.bears(now, 1h));
  commitments.clear();
  CHECK(commitments.ahead(now) == 0s);
}

}  // namespace conclave

// The copies that a sender has lost, and that no receiver has recorded yet.
#include <doctest/doctest.h>

#include "simulator/engine/network/unsent_copies.hpp"

using namespace conclave;

TEST_CASE("unsent copies: a copy is unrecorded from its loss until its event") {
  const auto at_ns = [](std::int64_t ns) { return Time(Duration(ns)); };
  UnsentCopies copies;
  copies.add(at_ns(2), at_ns(5));
  copies.add(at_ns(2), at_ns(9));

  CHECK(copies.unrecorded_at(at_ns(1)) == 0);
  CHECK(copies.unrecorded_at(at_ns(2)) == 2);
  CHECK(copies.unrecorded_at(at_ns(5)) == 1);
  CHECK(copies.unrecorded_at(at_ns(9)) == 0);
}

#include "observers/ledgers/staged_healing.hpp"

#include <doctest/doctest.h>

namespace conclave {
namespace {

TEST_CASE("staged healing: a fault counts from its start on, unless the check has failed by then") {
  const auto at = [](int second) { return Time(std::chrono::seconds(second)); };
  const auto has_failed = [&](Time now) { return now > at(25); };
  StagedHealing healing(at(5), {{at(1), at(2)}, {at(10), at(20)}, {at(30), at(40)}});

  healing.advance(at(9), has_failed);
  CHECK(healing.time() == at(5));
  healing.advance(at(50), has_failed);
  CHECK(healing.time() == at(20));
}

}  // namespace
}  // namespace conclave

#include <doctest/doctest.h>

#include <memory>

#include "core/estimates/remembering_estimate.hpp"

namespace conclave {

TEST_CASE("remembering estimate: a fact is computed once for each group, until it is forgotten") {
  RememberingEstimate estimate(std::make_shared<const NetworkEstimate>());
  const Group first{.name = "first"}, second{.name = "second"};
  int calls = 0;
  const auto count = [&calls] { return ++calls; };

  CHECK(*remembered(estimate, first, count) == 1);
  CHECK(*remembered(estimate, second, count) == 2);
  CHECK(*remembered(estimate, first, count) == 1);
  CHECK(*remembered(estimate, first, [&] { return 10 * *remembered(estimate, second, count); }) == 20);

  // An estimate on top of it may show other facts.
  CHECK(*remembered(TransparentEstimate(static_cast<const NetworkEstimate&>(estimate)), first, count) == 3);

  estimate.forget();
  CHECK(*remembered(estimate, first, count) == 4);
}

}  // namespace conclave

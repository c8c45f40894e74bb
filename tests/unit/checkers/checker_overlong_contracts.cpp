// The part of a broken contract that does not extend a job's deadline.

#include <doctest/doctest.h>

#include "observers/checkers/hierarchy/overlong_contracts.hpp"
#include "words/auction/events.hpp"

namespace conclave {

TEST_CASE("overlong contracts: only broken ones have an excess, and overlapping ones count once") {
  const auto at = [](int second) { return kStartOfRun + std::chrono::seconds(second); };
  OverlongContracts contracts;

  // Each task has 10 s of work, so its contract may last 100 s.
  const auto award = [&](std::uint32_t seller, int second) {
    contracts.observe(agent(seller), at(second), AuctionOpened{.tasks = {{.number = 1, .operations = 10}}});
    contracts.observe(agent(seller), at(second), TaskAwarded{.task = 1});
  };
  const auto finish = [&](std::uint32_t seller, int second, ContractEnd end) {
    contracts.observe(agent(seller), at(second), ContractEnded{.task = 1, .end = end, .performance_promised = 1});
  };
  for (std::uint32_t seller = 0; seller < 3; seller++) award(seller, 0);
  award(3, 50);

  finish(0, 100, ContractEnd::late);
  finish(1, 200, ContractEnd::fulfilled);
  CHECK(contracts.excess_since(at(0)) == Duration());

  finish(3, 300, ContractEnd::late);
  CHECK(contracts.excess_since(at(0)) == std::chrono::seconds(150));
  finish(2, 400, ContractEnd::late);
  CHECK(contracts.excess_since(at(0)) == std::chrono::seconds(300));
  CHECK(contracts.excess_since(at(350)) == std::chrono::seconds(50));
}

}  // namespace conclave

// The auctioneer's records of its bidders, for all tasks together and by the name of the task.

#include <doctest/doctest.h>

#include "protocols/auction/detail/bidder_records.hpp"

namespace conclave {

TEST_CASE("bidder records: by task, poor work at one kind of task does not cost the others") {
  for (const bool is_by_task : {false, true}) {
    CAPTURE(is_by_task);
    BidderRecords records({}, is_by_task);
    const Millionths initial = records.assess(agent(1), "weld").reliability;
    records.learn({.auction = 1, .bidder = agent(1), .end = ContractEnd::failed}, "weld", 1);
    CHECK(records.assess(agent(1), "weld").reliability < initial);
    CHECK((records.assess(agent(1), "paint").reliability == initial) == is_by_task);
    CHECK(records.assess(agent(1), "paint").contracts == (is_by_task ? 0 : 1));
  }
}

TEST_CASE("bidder records: a cheat gets no fresh start with a new kind of task") {
  BidderRecords records({}, true);
  for (std::uint64_t auction = 1; auction <= 2; auction++) {
    CHECK_FALSE(records.assess(agent(1), "new").distrusted);
    records.learn({.auction = auction, .bidder = agent(1), .end = ContractEnd::failed}, std::to_string(auction),
                  auction);
  }
  const Assessment cheat = records.assess(agent(1), "new");
  CHECK((cheat.distrusted && cheat.forfeits_innovation));
  CHECK((cheat.reliability == 0 && cheat.risk == kOne));
  CHECK_FALSE(records.assess(agent(2), "new").distrusted);
}

}  // namespace conclave

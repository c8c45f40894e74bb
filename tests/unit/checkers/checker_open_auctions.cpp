// Which of the shared scored bids a checker sees.

#include <doctest/doctest.h>

#include "observers/checkers/auction/open_auctions.hpp"

using namespace conclave;

TEST_CASE("open auctions: a reader of truthful auctioneers sees no bid that was scored after one became Byzantine") {
  Roster roster;
  roster.add("node", 3, "auctioneer");
  WorkRecorder work;
  const RunFacts facts{.roster = roster, .seed = 1, .heal_at = kStartOfRun, .stop_at = kNever, .work = &work};
  OpenAuctions all(facts, Auctioneers::all), truthful(facts, Auctioneers::truthful);
  const auto emit = [&](const RecordPtr& record) {
    const Event event{.agent = agent(0), .kind = EventKind::emitted, .type = record->type, .record = record};
    work.observe(event);
    all.observe(event);
    truthful.observe(event);
  };
  emit(share(AuctionOpened{.auction = 1, .terms = {.must_buy = false}, .tasks = {{.number = 1}}}));
  emit(share(BidScored{.auction = 1, .task = 1, .bidder = agent(1), .infeasible = "too slow"}));
  roster.mark(agent(0), FaultClass::byzantine);
  emit(share(BidScored{.auction = 1, .task = 1, .bidder = agent(2)}));

  const AuctionName name{agent(0), 1};
  CHECK(truthful.find(name)->bids().rows().size() == 1);
  CHECK_FALSE(truthful.find(name)->declined(1));
  CHECK(all.find(name)->declined(1));
  CHECK(all.find(name)->shown_by(1, {agent(2)}).size() == 2);
  CHECK(all.find(name)->for_replay().scored.at(1).size() == 1);
}

// The flat containers of bidders, compared with ordered maps under random operations.

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/random.hpp"
#include "protocols/auction/bidding/commitments.hpp"
#include "protocols/auction/bidding/open_bids.hpp"
#include "protocols/auction/bidding/reservation_ends.hpp"
#include "protocols/auction/bidding/signed_auctions.hpp"

namespace conclave {

TEST_CASE("auction containers: an offer is found by name and by number until it is erased") {
  const Stream draws(1, "open bids");
  OpenBids bids;
  std::map<std::pair<AgentId, std::uint64_t>, std::uint64_t> model;
  for (std::uint64_t step = 1; step < 5000; step++) {
    const std::pair name(agent(static_cast<std::uint32_t>(draws.at(step) % 3)), draws.at(step) % 50);
    if (!model.contains(name)) {
      if (step % 4 == 0) REQUIRE(!bids.find(name.first, name.second));
      CallForBids call;
      call.auction = name.second;
      call.tasks.emplace_back();
      OpenBid bid;
      bid.auctioneer = name.first;
      bid.number = model[name] = step;
      bid.call = share(std::move(call));
      bid.in_rounds = step % 7 == 0;
      bid.offers.emplace_back().duration = Duration(step);
      bids.add(std::move(bid));
    } else if (step % 2 == 0) {
      bids.erase(model.extract(name).mapped());
    } else {
      const OpenBid* bid = bids.find(name.first, name.second);
      REQUIRE(bid);
      REQUIRE(bid == bids.find(model.at(name)));
      REQUIRE(bid->offers.front().duration == Duration(model.at(name)));
      REQUIRE((!bid->in_rounds || bids.is_indexed(name.first, name.second)));
    }
  }
}

TEST_CASE("auction containers: lapsed offers are found before they outnumber those that stand") {
  constexpr std::uint64_t kStanding = 100;
  OpenBids bids;
  std::uint64_t erased = 0;
  for (std::uint64_t number = 1; number < 1000; number++) {
    for (const std::uint64_t lapsed : bids.search_lapsed(Time(Duration(number)))) {
      REQUIRE(lapsed + kStanding < number);
      bids.erase(lapsed);
      erased++;
    }
    REQUIRE(number - erased <= 2 * kStanding);

    CallForBids call;
    call.auction = number;
    call.valid_until = Time(Duration(number + kStanding));
    call.tasks.emplace_back();
    OpenBid bid;
    bid.number = number;
    bid.call = share(std::move(call));
    bid.offers.resize(number % 2);
    bids.add(std::move(bid));
  }
}

TEST_CASE("auction containers: reservations end in the order of their times") {
  ReservationEnds ends;
  for (const std::uint64_t number : {3U, 1U, 2U}) ends.add(number, Time(Duration(10 * number)));
  CHECK(!ends.take_ended(Time(Duration(10))));
  CHECK(ends.take_ended(Time(Duration(25))) == 1U);
  CHECK(ends.take_ended(Time(Duration(25))) == 2U);
  CHECK(!ends.take_ended(Time(Duration(25))));

  ends.clear();
  CHECK(!ends.take_ended(Time(Duration(99))));
}

TEST_CASE("auction containers: exactly the signed auctions are remembered, in any order") {
  const Stream draws(1, "signed auctions");
  SignedAuctions auctions;
  std::set<std::pair<AgentId, std::uint64_t>> model;
  for (std::uint64_t step = 0; step < 1500; step++) {
    const std::pair name(agent(static_cast<std::uint32_t>(draws.at(step) % 3)), step / 8 + draws.at(step) % 5);
    REQUIRE(auctions.contains(name.first, name.second) == model.contains(name));
    if (step % 2 == 0) auctions.add(name.first, name.second, kNever, Time()), model.insert(name);
  }
}

TEST_CASE("auction containers: the tightest of many promises limits further work") {
  for (std::uint64_t tightest = 1; tightest <= 20; tightest++) {
    Commitments commitments(1);
    for (std::uint64_t number = 1; number <= 20; number++)
      commitments.promise(number, Duration(1), Duration(number == tightest ? 25 : 99));
    CHECK(commitments.bears(Time(), Duration(6)));
    CHECK(!commitments.bears(Time(), Duration(7)));
    commitments.end(tightest);
    CHECK(!commitments.contains(tightest));
    CHECK(commitments.bears(Time(), Duration(81)));
  }
}

}  // namespace conclave

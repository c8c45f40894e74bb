// What a bidder does with calls and quotes of an auctioneer that lies, or whose messages were garbled on the way.

#include <doctest/doctest.h>

#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "words/auction/events.hpp"
#include "words/auction/messages.hpp"

namespace conclave {
namespace {

constexpr AgentId kAuctioneer{0}, kBidder{1};
constexpr Duration kOfferStands = std::chrono::seconds(60);

/// One bidder, and the bids that it has signed.
class Desk {
 public:
  Desk() {
    roster_.add("auctioneer", 1, "auctioneer");
    roster_.add("bidder", 1, "bidder");
    Diagnostics none;
    bidder_ = ProtocolCatalog::configure("bidder", Value::map(), none).make({roster_, roster_.groups()[1], kBidder, 1});
  }

  void call(const std::vector<std::uint64_t>& tasks, std::uint64_t auction = 1, const char* mechanism = "bertsekas") {
    CallForBids call;
    call.auction = auction;
    call.terms.mechanism = mechanism;
    call.terms.epsilon = kOne;
    for (const std::uint64_t number : tasks) {
      call.tasks.emplace_back();
      call.tasks.back().number = number;
      call.tasks.back().reserve = 100 * kOne;
      call.tasks.back().within = std::chrono::seconds(10);
    }
    call.deadline = call.answer_by = now_ + std::chrono::seconds(9);
    call.valid_until = now_ + kOfferStands;
    receive(share(std::move(call)));
  }
  void quote(std::uint32_t round, const std::vector<Millionths>& prices) {
    PriceQuote quote;
    quote.auction = 1;
    quote.round = round;
    quote.prices = prices;
    quote.holders.resize(prices.size(), kNobody);
    receive(share(std::move(quote)));
  }
  void reject(std::uint64_t auction) {
    BidRejected rejected;
    rejected.auction = auction;
    receive(share(std::move(rejected)));
  }
  /// The work starts without an acceptance.
  void award(std::uint64_t auction, std::uint64_t task, std::uint32_t attempt) {
    Award award;
    award.auction = auction;
    award.task = task;
    award.attempt = attempt;
    award.acknowledged = false;
    award.until = now_ + std::chrono::seconds(4);
    receive(share(std::move(award)));
  }
  void wait(Duration length) { now_ += length; }
  const std::vector<BidPtr>& bids() const { return bids_; }
  int timers_set() const { return timers_set_; }
  int tasks_held() const { return tasks_held_; }

 private:
  void receive(const RecordPtr& body) { step(Message{kAuctioneer, body}); }
  void step(const Input& input) {
    Outbox out;
    bidder_->step({kBidder, now_, roster_.groups()[1].agents, roster_, random_, crypto_},
                  input, out);
    for (const Effect& effect : out.effects()) {
      if (std::holds_alternative<SetTimer>(effect)) timers_set_++;
      if (const auto* emit = std::get_if<Emit>(&effect); emit && emit->event->as<TaskHeld>()) tasks_held_++;
      if (const auto* send = std::get_if<Send>(&effect); send && send->body->as<Bid>())
        bids_.push_back(std::static_pointer_cast<const Bid>(send->body));
    }
  }

  Roster roster_;
  KeyRing keys_{SignatureScheme::modelled, 1, 2};
  Random random_{Stream(1, "agent")};
  Crypto crypto_{keys_, kBidder, {}};
  std::unique_ptr<Protocol> bidder_;
  Time now_{std::chrono::seconds(1)};
  int timers_set_ = 0;
  std::vector<BidPtr> bids_;
  int tasks_held_ = 0;
};

}  // namespace

TEST_CASE("bidder: two quotes for one round do not make it sign two bids, which would be held against it") {
  Desk desk;
  desk.call({7, 8});
  desk.quote(1, {100 * kOne, 100 * kOne});
  desk.quote(1, {90 * kOne, 80 * kOne});
  REQUIRE(desk.bids().size() == 1);
  desk.quote(2, {90 * kOne, 80 * kOne});
  REQUIRE(desk.bids().size() == 2);
  CHECK(desk.bids()[0]->round == 1);
  CHECK(desk.bids()[1]->round == 2);
}

TEST_CASE("bidder: a call whose tasks are not numbered in turn is none, for prices are quoted by position") {
  Desk desk;
  desk.call({7, 1'000'000'007});
  desk.quote(1, {100 * kOne, 100 * kOne});
  CHECK(desk.bids().empty());
}

TEST_CASE("bidder: a number that an auctioneer uses again gets no second bid, which would be held against it") {
  Desk desk;
  desk.call({7});
  desk.quote(1, {100 * kOne});
  REQUIRE(desk.bids().size() == 1);
  desk.wait(2 * kOfferStands);
  desk.call({7});
  desk.quote(1, {90 * kOne});
  CHECK(desk.bids().size() == 1);
}

TEST_CASE("bidder: it declines the duplicate of a declined award, because another bidder may hold the task") {
  Desk desk;
  desk.call({7}, 1, "first_price");
  desk.reject(1);
  desk.call({8}, 2, "first_price");
  desk.award(1, 7, 2);
  REQUIRE(desk.tasks_held() == 0);

  desk.reject(2);
  desk.award(1, 7, 2);
  CHECK(desk.tasks_held() == 0);

  desk.award(1, 7, 4);
  CHECK(desk.tasks_held() == 1);
}

TEST_CASE("bidder: its room is free again without a timer, if the rejection of its bid is lost") {
  Desk desk;
  desk.call({7}, 1, "first_price");
  desk.wait(std::chrono::seconds(9));
  desk.call({8}, 2, "first_price");
  CHECK(desk.bids().size() == 1);

  desk.wait(kOfferStands / 2);
  desk.call({9}, 3, "first_price");
  CHECK(desk.bids().size() == 2);
  CHECK(desk.timers_set() == 0);
}

TEST_CASE("bidder: an offer stands up to the last instant of its call") {
  for (const Duration late : {Duration(0), Duration(1)}) {
    Desk desk;
    desk.call({7}, 1, "first_price");
    desk.wait(kOfferStands + late);
    desk.award(1, 7, 1);
    CHECK(desk.tasks_held() == (late == Duration(0) ? 1 : 0));
  }
}

}  // namespace conclave

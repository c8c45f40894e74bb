// What an auctioneer makes of bidders that sign more than they may.

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "core/catalog.hpp"
#include "words/auction/events.hpp"
#include "words/auction/messages.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

constexpr AgentId kAuctioneer{0}, kBidder{1};

/// One auctioneer in its first auction, and a bidder that signs what a test wants.
class Desk {
 public:
  explicit Desk(const std::string& mechanism) {
    roster_.add("auctioneer", 1, "auctioneer");
    roster_.add("bidder", 2, "bidder");
    Value options = Value::map();
    options.set("mechanism", Value::scalar(mechanism));
    Diagnostics none;
    auctioneer_ =
        ProtocolCatalog::configure("auctioneer", options, none).make({roster_, roster_.groups()[0], kAuctioneer, 1});
    step(Start{});
    step(Request{1, 0});
  }

  void close_round() {
    for (const TimerKey key : std::exchange(timers_, {}))
      if (key.name != deadline_) step(TimerFired{key});
  }
  /// Why the bid was refused; empty if it counts.
  std::string bid(std::uint32_t round, Millionths price) {
    Bid bid;
    bid.auctioneer = kAuctioneer;
    bid.auction = 1;
    bid.round = round;
    bid.bidder = kBidder;
    bid.offers.emplace_back();
    bid.offers.back().task = 1;
    bid.offers.back().price = price;
    refusal_.clear();
    step(Message{kBidder, Crypto(keys_, kBidder, {}).sign(std::move(bid))});
    return refusal_;
  }
  std::size_t accusations() const { return accusations_; }

 private:
  void step(const Input& input) {
    Outbox out;
    auctioneer_->step(
        {kAuctioneer, Time(std::chrono::milliseconds(1)), roster_.groups()[0].agents, roster_, random_, crypto_}, input,
        out);
    for (const Effect& effect : out.effects()) {
      if (const auto* set = std::get_if<SetTimer>(&effect)) {
        if (timers_.empty() && deadline_ == ~0u) deadline_ = set->key.name;  // the first that it sets
        timers_.push_back(set->key);
      }
      const auto* emit = std::get_if<Emit>(&effect);
      if (!emit) continue;
      if (const auto* refused = emit->event->as<BidRefused>()) refusal_ = refused->reason;
      accusations_ += emit->event->as<Accused>() != nullptr;
    }
  }

  Roster roster_;
  KeyRing keys_{SignatureScheme::modelled, 1, 3};
  Random random_{Stream(1, "agent")};
  Crypto crypto_{keys_, kAuctioneer, {}};
  std::unique_ptr<Protocol> auctioneer_;
  std::vector<TimerKey> timers_;
  std::uint32_t deadline_ = ~0u;
  std::string refusal_;
  std::size_t accusations_ = 0;
};

}  // namespace

TEST_CASE("auctioneer: who signs two bids for one round is accused however many rounds have passed") {
  Desk desk("bertsekas");
  CHECK(desk.bid(1, 50 * kOne) == "");
  desk.close_round();
  desk.close_round();
  CHECK(desk.bid(3, 40 * kOne) == "");
  CHECK(desk.bid(1, 50 * kOne) == "has bid before");  // a copy that was late
  CHECK(desk.accusations() == 0);
  CHECK(desk.bid(1, 30 * kOne) == "has bid before");
  CHECK(desk.accusations() == 1);
  CHECK(desk.bid(4, 30 * kOne) == "for no round that was held");
}

TEST_CASE("auctioneer: a sealed bid has no rounds that could excuse a second one") {
  Desk desk("second_price");
  CHECK(desk.bid(0, 50 * kOne) == "");
  CHECK(desk.bid(1, 40 * kOne) == "for no round that was held");
  CHECK(desk.accusations() == 0);
  CHECK(desk.bid(0, 40 * kOne) == "has bid before");
  CHECK(desk.accusations() == 1);
}

}  // namespace conclave

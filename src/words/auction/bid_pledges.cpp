#include "words/auction/bid_pledges.hpp"

#include <string>

namespace conclave {

namespace {

const bool registered = Law::add<Bid>() && Law::add<BidShown>();

}  // namespace

Pledge Bid::pledge() const {
  return {"bid", std::uint64_t{index(auctioneer)} << 32 | round, auction, Digest::of(encode().bytes)};
}

Pledge BidShown::pledge() const {
  return {"what a bidder says of itself", 0, 0, Digest::of(std::to_string(speed_in(bid).value_or(0)))};
}

bool BidShown::signed_by(AgentId bidder, Court& court) const {
  return speed_in(bid) && court.crypto().verify(*bid, bidder);
}

}  // namespace conclave

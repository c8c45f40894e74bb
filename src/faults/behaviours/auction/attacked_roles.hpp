// The roles that the attacks on auctions need.
#pragma once

#include "core/faults/attacked_roles.hpp"
#include "words/auction/bundle_stream.hpp"
#include "words/auction/messages.hpp"

namespace conclave {

inline bool is_sealed_bid(const Record& message, AgentId, const Value&) {
  const auto* bid = message.as<Bid>();
  return bid && bid->round == 0;
}

inline constexpr AttackedRole kAttackedBidder{"bids", is_one_of_kinds<Bid, BidDeclined>};
inline constexpr AttackedRole kAttackedSealedBidder{"sealed bids, and an auction in rounds has none", is_sealed_bid};
inline constexpr AttackedRole kAttackedAuctioneer{"calls for bids", is_one_of_kinds<CallForBids>};
inline constexpr AttackedRole kAttackedCbbaAgent{"the tables of `cbba`", is_one_of_kinds<BundleTable, BundleBoard>};

}  // namespace conclave

// The offers that auctioneers have found infeasible. The claims about an auction in rounds do not extend to them.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <tuple>

#include "observers/checkers/auction_book.hpp"

namespace conclave {

class RejectedOffers {
 public:
  /// A bidder cannot foresee every criterion, such as its reliability. It then repeats its rejected offer and never
  /// tries another task, so that rejection stands for all its tasks.
  void note(AgentId auctioneer, const BidScored& bid) {
    if (bid.infeasible.empty()) return;
    const auto task = bid.missed == BidLimit::criteria ? std::nullopt : std::optional(bid.task);
    rejected_.emplace(AuctionName{auctioneer, bid.auction}, bid.bidder, task);
  }
  bool contains(const AuctionName& auction, AgentId bidder, std::uint64_t task) const {
    return rejected_.contains({auction, bidder, task}) || rejected_.contains({auction, bidder, std::nullopt});
  }

 private:
  std::set<std::tuple<AuctionName, AgentId, std::optional<std::uint64_t>>> rejected_;
};

}  // namespace conclave

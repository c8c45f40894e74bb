// Unison: a posted-price mechanism. The winner is chosen by lottery among all bidders who accept the buyer's price.
//
// The price is the task's reserve. Higher bids are excluded. The amounts of the other bids affect neither the winner
// nor the payment.
//
// It is truthful, whatever the other bidders do. A bid below the true cost wins no profitable task more often and is
// paid the same. A bid above it can only exclude the bidder from a profitable task.
//
// It is not efficient: the winner need not be the bidder with the lowest cost.

#include <tuple>

#include "words/auction/rules.hpp"

namespace unison_mechanism {

using namespace conclave;

/// The lottery takes place after bidding has closed.
bool better_lot(const ScoredBid& a, const ScoredBid& b) {
  return std::tuple(a.tie, index(a.bidder)) < std::tuple(b.tie, index(b.bidder));
}

/// A pure function of the published call and the bids, so that checkers can evaluate it again with other bids.
class Unison final : public Mechanism {
 public:
  bool by_score() const override { return false; }
  /// `auction_dominance` checks this claim.
  bool truthful() const override { return true; }
  std::vector<Settled> settle(const std::vector<AuctionTask>& tasks,
                              const std::vector<ScoredBid>& bids) const override {
    const BestTwo drawn = best_two(bids, better_lot);
    if (!drawn.first) return {};
    return {{.task = 0, .bid = *drawn.first, .payment = tasks[0].reserve}};
  }
};

const bool registered = MechanismCatalog::add<Unison>(
    {.name = "unison", .family = "auction", .summary = "a lottery among all bids within the reserve price"});

}  // namespace unison_mechanism

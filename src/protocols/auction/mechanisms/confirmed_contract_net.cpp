// Confirmed contract net (Schillo, Kray, Fischer, "The Eager Bidder Problem", DFKI TM-01-01 and AAMAS 2002): bids
// promise nothing. The bidder with the best score is asked whether it still will, then the next, down the ranking. So a
// bidder can bid everywhere and keeps room only for what it wins; the price is more declined awards.

#include "words/auction/publishing_mechanism.hpp"

namespace conclave {
namespace {

class ConfirmedContractNet final : public PublishingMechanism {
 public:
  using PublishingMechanism::PublishingMechanism;
  bool confirms() const override { return true; }
  std::vector<Settled> settle(const std::vector<AuctionTask>&, const std::vector<ScoredBid>& bids) const override {
    const BestTwo best = best_two(bids, better_score);
    if (!best.first) return {};
    return {{.task = 0, .bid = *best.first, .payment = bids[*best.first].price}};
  }
};

const bool registered = MechanismCatalog::add<ConfirmedContractNet>(
    {.name = "confirmed_contract_net",
     .family = "auction",
     .summary = "bids reserve no capacity; the best score that confirms wins and is paid its price",
     .traits = {.award_rule = AwardRule::best_score}});

}  // namespace
}  // namespace conclave

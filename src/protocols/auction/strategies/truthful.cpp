// Asks for the true cost. This is a dominant strategy under second price, second score and VCG.

#include "words/auction/bidding_strategy.hpp"

namespace conclave {
namespace {

class Truthful final : public BiddingStrategy {
 public:
  std::optional<Millionths> price(const AuctionTerms&, const BidRequest& request, Random&) override {
    return request.cost <= request.task.reserve ? std::optional(request.cost) : std::nullopt;
  }
  bool learns() const override { return false; }
};

const bool registered =
    StrategyCatalog::add<Truthful>({.name = "truthful", .family = "auction", .summary = "asks for its true cost"});

}  // namespace
}  // namespace conclave

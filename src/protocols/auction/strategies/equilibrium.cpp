// The symmetric Bayes-Nash equilibrium among bidders whose costs are sampled alike. strategy.hpp has the formulas.

#include "protocols/auction/bidding/strategy.hpp"
#include "words/auction/bidding_strategy.hpp"

namespace conclave {
namespace {

class Equilibrium final : public BiddingStrategy {
 public:
  std::optional<Millionths> price(const AuctionTerms& terms, const BidRequest& request, Random&) override {
    const BidderType type{.cost = request.drawn_cost,
                          .cost_least = request.cost_least,
                          .cost_most = request.cost_most,
                          .quality = request.quality,
                          .rivals = request.rivals};
    const std::optional<Priced> priced = conclave::price(Strategy::equilibrium, terms, request.task, type);
    return priced ? std::optional(priced->price) : std::nullopt;
  }
  bool learns() const override { return false; }
};

const bool registered = StrategyCatalog::add<Equilibrium>(
    {.name = "equilibrium", .family = "auction", .summary = "asks for the best response to rivals like itself"});

}  // namespace
}  // namespace conclave

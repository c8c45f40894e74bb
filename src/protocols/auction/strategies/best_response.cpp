// Fictitious play over markups: the bidder asks for its cost times the factor that would have earned most against the
// published bids of all earlier auctions. It evaluates the mechanism for each factor, so it needs no formula for it.

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "words/auction/bidding_strategy.hpp"
#include "words/auction/rules.hpp"

namespace conclave {
namespace {

class BestResponse final : public BiddingStrategy {
 public:
  struct Options {
    Factor most = Factor::of(2);
    std::uint32_t steps = 50;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("most", &Options::most, "the largest factor on its cost, with which it starts",
                   {.least = Factor::of(1), .most = Factor::of(1000)})
              .add("steps", &Options::steps, "number of equal steps between the factors 1 and `most`",
                   {.least = 1, .most = 10'000});
      return table;
    }
  };

  BestResponse(const Options& options, const Deployment&)
      : most_(static_cast<Millionths>(options.most.millionths)), earned_(options.steps + 1), best_(options.steps) {}

  std::optional<Millionths> price(const AuctionTerms&, const BidRequest& request, Random&) override {
    return request.cost <= request.task.reserve ? std::optional(price_at(best_, request)) : std::nullopt;
  }

  void learn(const AuctionTerms& terms, const BidResult& result) override {
    if (terms.mechanism != mechanism_name_) {
      mechanism_name_ = terms.mechanism;
      mechanism_ = make_by_name<MechanismCatalog>(mechanism_name_);
    }
    if (mechanism_->publishes() != Disclosure::bids) return;

    std::vector<ScoredBid> bids(1);  // The first bid is this bidder's own.
    for (const Millionths rival : result.rival_prices)
      bids.push_back({.bidder = AgentId{static_cast<std::uint32_t>(bids.size())}, .price = rival});

    const std::vector<AuctionTask> tasks{result.request.task};
    for (std::size_t step = 0; step < earned_.size(); step++) {
      bids[0].price = price_at(step, result.request);
      for (const Settled& settled : mechanism_->settle(tasks, bids))
        if (settled.bid == 0) earned_[step] += settled.payment - result.request.cost;
    }

    for (std::size_t step = earned_.size(); step-- > 0;)
      if (earned_[step] > earned_[best_]) best_ = step;
  }

 private:
  Millionths price_at(std::size_t step, const BidRequest& request) const {
    const Millionths factor =
        kOne + scaled(most_ - kOne, static_cast<Millionths>(step), static_cast<Millionths>(earned_.size() - 1));
    return std::min(scaled(request.cost, factor, kOne), request.task.reserve);
  }

  Millionths most_;
  std::vector<Millionths> earned_;  ///< The profit that the factor of each step would have made.
  std::size_t best_;
  std::string mechanism_name_;
  std::unique_ptr<Mechanism> mechanism_;
};

const bool registered = StrategyCatalog::add<BestResponse>(
    {.name = "best_response",
     .family = "auction",
     .summary = "learns the markup that would have earned most against the published bids",
     .about = "It needs a mechanism that sells one task by price and has `publish: bids`. It approaches the true cost "
              "under `second_price` and stays above it under `first_price`.",
     .example =
         "- { group: bidder, count: 4, stack: [bidder], bidder: { strategy: { best_response: { most: 3 } } } }"});

}  // namespace
}  // namespace conclave

// The number of past contracts between the auctioneer and a bidder.

#include <algorithm>

#include "words/auction/bid_measure.hpp"

namespace conclave {
namespace {

class Experience final : public BidMeasure {
 public:
  struct Options {
    std::uint32_t limit = 100;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add("limit", &Options::limit, "further contracts are not counted",
                                                      {.least = 1, .most = 1'000'000});
      return table;
    }
  };

  Experience(const Options& options, const NoOptions&) : limit_(options.limit) {}

  std::optional<Millionths> measure(const MeasuredBid& bid) const override {
    return static_cast<Millionths>(std::min(bid.contracts, limit_)) * kOne;
  }
  Millionths default_most() const override { return static_cast<Millionths>(limit_) * kOne; }

 private:
  std::uint64_t limit_;
};

const bool registered = CriterionCatalog::add<Experience>(
    {.name = "experience",
     .family = "auction",
     .summary = "the number of past contracts with the bidder",
     .about = "With `better: higher` the auctioneer prefers bidders that it knows. With `better: lower` it spreads its "
              "tasks evenly. The criterion's `most` is `limit` by default."});

}  // namespace
}  // namespace conclave

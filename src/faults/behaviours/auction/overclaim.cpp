// Over-claiming: promises more quality and performance than it has, and delivers what it has. It wins until it is found
// out: delivered over promised is what the auctioneer's predictor learns. Towards some auctioneers only, it contradicts
// itself, and auctioneers that `compare` have the proof.

#include <algorithm>

#include "core/units.hpp"
#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"

namespace conclave {
namespace {

class Overclaim final : public ChangeBids {
 public:
  struct Options : MessageOptions {
    Factor quality = Factor::of(1);
    Factor performance = Factor::of(2);
    std::vector<std::string> towards;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .add("quality", &Options::quality, "the promised quality, if its own is lower")
              .add("performance", &Options::performance, "factor applied to the promised performance")
              .add("towards", &Options::towards,
                   "overclaim only to these auctioneers, such as `auctioneer[1]`; by default to all");
      return table;
    }
  };
  Overclaim(const Options& options, const Deployment& deployment)
      : ChangeBids("overclaim", deployment, options),
        quality_(static_cast<Millionths>(options.quality.millionths)),
        performance_(static_cast<Millionths>(options.performance.millionths)),
        towards_(agents_called(options.towards, deployment)) {}
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_names(options.towards, deployment, written, diagnostics);
  }

 protected:
  std::string_view what() const override { return "over-claimed"; }
  bool change(const View&, Bid& bid) override {
    if (!towards_.empty() && std::find(towards_.begin(), towards_.end(), bid.auctioneer) == towards_.end())
      return false;
    for (TaskOffer& offer : bid.offers) {
      offer.quality = std::max(offer.quality.value_or(0), quality_);
      if (offer.performance) offer.performance = scaled(*offer.performance, performance_, kOne);
    }
    return true;
  }

 private:
  const Millionths quality_;
  const Millionths performance_;
  const std::vector<AgentId> towards_;
};

const bool registered =
    BehaviourCatalog::add<Overclaim>(
        {.name = "overclaim",
         .family = "auction",
         .summary = "promises more quality and performance than it delivers",
         .about = "Bids promise `quality` and a multiple of the real performance, but results are unchanged. The "
                  "auctioneer's predictor must learn to discount the promises: see capability_assessed in the trace.",
         .example = "- { behaviour: overclaim, agents: \"bidder[3]\", quality: 1 }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("overclaim", kAttackedBidder);

}  // namespace
}  // namespace conclave

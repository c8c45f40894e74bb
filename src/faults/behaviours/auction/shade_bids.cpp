// Shading: asks for more than its cost, by a fixed share, whatever the rules say is best. In a second-price auction
// that loses it tasks and gains it nothing; in a first-price auction it is what everybody does (strategy: equilibrium).

#include "core/units.hpp"
#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"

namespace conclave {
namespace {

class ShadeBids final : public ChangeBids {
 public:
  struct Options : MessageOptions {
    Factor factor = Factor::of(1.5);
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>().add("factor", &Options::factor, "factor applied to every price");
      return table;
    }
  };
  ShadeBids(const Options& options, const Deployment& deployment)
      : ChangeBids("shade_bids", deployment, options), factor_(static_cast<Millionths>(options.factor.millionths)) {}

 protected:
  std::string_view what() const override { return "shaded"; }
  bool change(const View&, Bid& bid) override {
    for (TaskOffer& offer : bid.offers) offer.price = scaled(offer.price, factor_, kOne);
    return true;
  }

 private:
  const Millionths factor_;
};

const bool registered =
    BehaviourCatalog::add<ShadeBids>(
        {.name = "shade_bids",
         .family = "auction",
         .summary = "multiplies its prices by a fixed factor",
         .about =
             "A `factor` above 1 shades the bids, and one below 1 dumps prices. Under a truthful mechanism the bidder "
             "earns no more than with its true cost.",
         .example = "- { behaviour: shade_bids, agents: \"bidder[3]\", factor: 1.3 }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("shade_bids", kAttackedBidder);

}  // namespace
}  // namespace conclave

// Two bids: says one thing and then another in the same auction, each properly signed: its true bid, and a cheaper one.
// One of them counts, the first; which that is the network may decide, but never both.

#include "core/faults/window_bound_behaviour.hpp"
#include "core/units.hpp"
#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"

namespace conclave {
namespace {

class TwoBids final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    Factor factor = Factor::of(0.5);
    std::uint32_t copies = 1;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .add("factor", &Options::factor, "factor between the second price and the first")
              .add("copies", &Options::copies, "number of further bids; a large number floods the auctioneer",
                   {.least = 1, .most = 100'000});
      return table;
    }
  };
  TwoBids(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("two_bids", deployment, options),
        factor_(static_cast<Millionths>(options.factor.millionths)),
        copies_(options.copies) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    out.put(wanted);
    const auto bid = sent_in<Bid>(wanted);
    if (!bid || !strikes(view, *bid)) return;
    Bid second = *bid;
    for (TaskOffer& offer : second.offers) offer.price = scaled(offer.price, factor_, kOne);
    inject(out, "bid again", Bid::kName, bid->auctioneer, copies_);
    const RecordPtr signed_bid = view.crypto.sign(std::move(second));
    for (std::uint32_t i = 0; i < copies_; i++) out.put(with_body(wanted, signed_bid));
  }

 private:
  const Millionths factor_;
  const std::uint32_t copies_;
};

const bool registered =
    BehaviourCatalog::add<TwoBids>(
        {.name = "two_bids",
         .family = "auction",
         .summary = "equivocates: sends further bids with other prices",
         .about = "Each bid is followed by `copies` correctly signed bids with a different price. The auctioneer must "
                  "accept one of them and must not be delayed by the others.",
         .example = "- { behaviour: two_bids, agents: \"bidder[3]\", factor: 0.5, copies: 100 }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("two_bids", kAttackedBidder);

}  // namespace
}  // namespace conclave

// False name: bids in the name of another agent as well, at a price of its choice. It cannot sign for the other, so
// such a bid must not count, neither against the other nor in its place.

#include "core/faults/window_bound_behaviour.hpp"
#include "core/units.hpp"
#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"

namespace conclave {
namespace {

class FalseName final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    Factor price = Factor::of(0);
    static const ParamTable& params() {
      static const auto table = message_params<Options>().add("price", &Options::price, "the price in the forged bid");
      return table;
    }
  };
  FalseName(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("false_name", deployment, options),
        price_(static_cast<Millionths>(options.price.millionths)) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto bid = sent_in<Bid>(wanted);
    if (!bid || !strikes(view, *bid)) return out.put(wanted);
    Bid forged = *bid;
    forged.bidder = draw_other(view);
    for (TaskOffer& offer : forged.offers) offer.price = price_;
    inject(out, "bid in another's name", Bid::kName, forged.bidder);
    out.put(with_body(wanted, view.crypto.sign(std::move(forged))));
    out.put(wanted);
  }

 private:
  const Millionths price_;
};

const bool registered =
    BehaviourCatalog::add<FalseName>(
        {.name = "false_name",
         .family = "auction",
         .summary = "also forges a bid in another bidder's name",
         .about =
             "Before each of its own bids it sends one in the name of a random other bidder. It has only its own key, "
             "so the signature does not match. A false-name bid of the literature comes from one of a bidder's "
             "several valid identities instead; for those, see `ring` and `whitewash`.",
         .example = "- { behaviour: false_name, agents: \"bidder[3]\", price: 1 }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("false_name", kAttackedBidder);

}  // namespace
}  // namespace conclave

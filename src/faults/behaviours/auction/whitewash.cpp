// Whitewashing: one cheat with several names. It uses one name for a while, spoils that name's reputation, and comes
// back under the next as somebody unknown. All of its agents have this behaviour with the same `names`; only the one
// whose turn it is bids, promises the most and delivers a share of it.
//
// It pays if a newcomer is believed as much as somebody proven. The auctioneer's options `newcomer_trust` and `caution`
// are against it.

#include <algorithm>

#include "core/faults/window_bound_behaviour.hpp"
#include "core/units.hpp"
#include "faults/behaviours/auction/accomplices.hpp"
#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"

namespace conclave {
namespace {

constexpr AccompliceOption kWhitewashNames{.behaviour = "whitewash", .key = "names"};

class Whitewash final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    std::optional<AccompliceNames> names;
    Duration turn = std::chrono::seconds(5);
    Factor quality = Factor::of(1);
    Factor delivers = Factor::of(0.5);
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .add("names", &Options::names,
                   "the principal's agents, in the order of use; by default all agents that have this behaviour")
              .add("turn", &Options::turn, "time for which one identity is used", {.least = Duration(1)})
              .add("quality", &Options::quality, "the promised quality")
              .add("delivers", &Options::delivers, "factor applied to the delivered quality");
      return table;
    }
  };
  Whitewash(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("whitewash", deployment, options),
        turn_(options.turn),
        quality_(static_cast<Millionths>(options.quality.millionths)),
        delivers_(static_cast<Millionths>(options.delivers.millionths)),
        names_(kWhitewashNames.agents(options.names, deployment)) {}
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    kWhitewashNames.check(options.names, deployment, written, diagnostics);
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto bid = sent_in<Bid>(wanted);
    const auto result = sent_in<ContractResult>(wanted);
    if (bid && strikes(view, *bid)) return change_bid(view, wanted, *bid, out);
    if (!result || !strikes(view, *result)) return out.put(wanted);
    ContractResult changed = *result;
    changed.quality = scaled(changed.quality, delivers_, kOne);
    inject(out, "delivered less", ContractResult::kName);
    out.put(with_body(wanted, share(std::move(changed))));
  }

 private:
  void change_bid(const View& view, const Effect& wanted, const Bid& bid, Outbox& out) {
    const auto turn = static_cast<std::size_t>((view.now - kStartOfRun) / turn_);
    if (names_[turn % names_.size()] != view.self) return inject(out, "laid low", Bid::kName, bid.auctioneer);
    Bid changed = bid;
    for (TaskOffer& offer : changed.offers) offer.quality = std::max(offer.quality.value_or(0), quality_);
    inject(out, "bid under its present name", Bid::kName, bid.auctioneer);
    out.put(with_body(wanted, view.crypto.sign(std::move(changed))));
  }

  const Duration turn_;
  const Millionths quality_;
  const Millionths delivers_;
  const std::vector<AgentId> names_;
};

const bool registered =
    BehaviourCatalog::add<Whitewash>(
        {.name = "whitewash",
         .family = "auction",
         .summary = "cheats under one identity after another",
         .about =
             "One principal controls several agents. In each `turn` one of them bids, promises high quality and "
             "delivers too little. Compare the reputation and income of these agents with those of honest bidders.",
         .example = "- { behaviour: whitewash, agents: \"bidder[2..3]\", turn: 5s }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("whitewash", kAttackedBidder);

}  // namespace
}  // namespace conclave

// Withdrawing: takes its bid back a moment after it has bid. Before the deadline that is allowed and costs nothing;
// after it the bid stands.

#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"
#include "faults/behaviours/put_off.hpp"

namespace conclave {
namespace {

class WithdrawBids final : public Behaviour {
 public:
  struct Options : MessageOptions {
    Duration after{};  ///< The bidding ends with the last answer, so a later withdrawal can have no effect.
    static const ParamTable& params() {
      static const auto table = message_params<Options>().add(
          "after", &Options::after, "time from a bid to its withdrawal; at 0s the withdrawal leaves first");
      return table;
    }
  };
  WithdrawBids(const Options& options, const Deployment& deployment)
      : Behaviour("withdraw_bids", deployment, options), after_(options.after) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input)) withdrawals_.clear();
    forward(view, input, out);
  }
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto bid = sent_in<Bid>(wanted);
    if (!bid || bid->round > 0 || !strikes(view, *bid)) return out.put(wanted);

    // The last bid ends the bidding, so an immediate withdrawal must not arrive behind it.
    if (after_ == Duration::zero()) {
      withdraw(bid->auctioneer, bid->auction, out);
      return out.put(wanted);
    }

    out.put(wanted);
    if (withdrawals_.full()) return inject(out, "kept its bid, too many are to be withdrawn", Bid::kName);
    out.set_timer(timer(0, withdrawals_.add({bid->auctioneer, bid->auction})), after_);
  }
  void on_timer(const View&, TimerKey key, Outbox& out) override {
    if (const auto bid = withdrawals_.take(key.id)) withdraw(bid->first, bid->second, out);
  }

 private:
  void withdraw(AgentId auctioneer, std::uint64_t auction, Outbox& out) const {
    inject(out, "withdrew its bid", BidWithdrawn::kName, auctioneer);
    BidWithdrawn withdrawn;
    withdrawn.auction = auction;
    out.send(auctioneer, share(std::move(withdrawn)));
  }

  const Duration after_;
  PutOff<std::pair<AgentId, std::uint64_t>> withdrawals_{1};  ///< by auctioneer and auction
};

const bool registered =
    BehaviourCatalog::add<WithdrawBids>(
        {.name = "withdraw_bids",
         .family = "auction",
         .summary = "withdraws its bids",
         .about =
             "The bidder withdraws each bid after the time `after`. A withdrawal removes the bid while the bidding is "
             "open, which can end before the deadline. "
             "Afterwards the bid stands, and the bidder honours an award. A bid in an auction with "
             "rounds cannot be withdrawn.",
         .example = "- { behaviour: withdraw_bids, agents: \"bidder[3]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("withdraw_bids", kAttackedSealedBidder);

}  // namespace
}  // namespace conclave

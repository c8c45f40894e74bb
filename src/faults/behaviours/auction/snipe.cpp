// Sniping: holds its bid back until just before the deadline, so that nobody can answer it. With sealed bids there is
// nothing to answer, so it gains nothing and risks that its bid comes late: of bids sent d before the deadline, with
// exponential delays of mean m, 1 - exp(-d / m) are in time.

#include <map>

#include "core/faults/delay_effects.hpp"
#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"
#include "faults/behaviours/put_off.hpp"

namespace conclave {
namespace {

class Snipe final : public Behaviour {
 public:
  struct Options : MessageOptions {
    Duration before = std::chrono::milliseconds(5);
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>().add("before", &Options::before, "time between sending the bid and the deadline");
      return table;
    }
  };
  Snipe(const Options& options, const Deployment& deployment)
      : Behaviour("snipe", deployment, options), before_(options.before) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input)) held_.clear();
    if (const auto* call = received_in<CallForBids>(input))
      deadlines_[{std::get<Message>(input).from, call->auction}] = call->deadline;
    forward(view, input, out);
  }
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto bid = sent_in<Bid>(wanted);
    if (!bid || bid->round > 0 || !strikes(view, *bid)) return out.put(wanted);
    const auto deadline = deadlines_.find({bid->auctioneer, bid->auction});
    if (deadline == deadlines_.end() || deadline->second - before_ <= view.now) return out.put(wanted);
    if (held_.full()) {
      inject(out, "not held back, too many are", *outgoing(view, wanted));
      return out.put(wanted);
    }
    inject(out, kMessageHeldBack, Bid::kName, bid->auctioneer);
    out.set_timer(timer(0, held_.add(wanted)), deadline->second - before_ - view.now);
    deadlines_.erase(deadline);
  }
  void on_timer(const View&, TimerKey key, Outbox& out) override {
    if (std::optional<Effect> held = held_.take(key.id)) out.put(std::move(*held));
  }

 private:
  const Duration before_;
  std::map<std::pair<AgentId, std::uint64_t>, Time> deadlines_;  ///< of auctions that it has not bid in
  PutOff<Effect> held_{1};
};

const bool registered =
    BehaviourCatalog::add<Snipe>({.name = "snipe",
                                  .family = "auction",
                                  .summary = "bids just before the deadline",
                                  .about = "Its bids leave the time `before` ahead of the deadline. A bid that the "
                                           "network delays for longer is late and must not count. An auction with "
                                           "rounds has no single deadline, so it cannot act there.",
                                  .example = "- { behaviour: snipe, agents: \"bidder[3]\", before: 2ms }",
                                  .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("snipe", kAttackedSealedBidder);

}  // namespace
}  // namespace conclave

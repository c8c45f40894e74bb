// Fake second price: an auctioneer that promises the second price and pays the winner what it asked for, as if the next
// bid had been just above. Bids are sealed, so no bidder can see it: the auctioneer must be trusted, or bids published.

#include <map>
#include <span>
#include <vector>

#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"
#include "words/auction/events.hpp"

namespace conclave {
namespace {

class FakeSecondPrice final : public Behaviour {
 public:
  struct Options : MessageOptions {
    static const ParamTable& params() {
      static const auto table = message_params<Options>();
      return table;
    }
  };
  FakeSecondPrice(const Options& options, const Deployment& deployment)
      : Behaviour("fake_second_price", deployment, options) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (const auto* bid = received_in<Bid>(input))
      for (const TaskOffer& offer : bid->offers)
        asked_.try_emplace({std::get<Message>(input).from, offer.task}, offer.price);
    forward(view, input, out);
    for (std::size_t i = 0; i < step_.size(); i++) alter(view, step_[i], std::span(step_).subspan(i + 1), out);
    step_.clear();
  }
  void on_effect(const View&, const Effect& wanted, Outbox&) override { step_.push_back(wanted); }

 private:
  /// The message about the same task among the `later` effects of the step. If a later step sends it, only the fields
  /// that its event has `announced` are known.
  template <class Body>
  static Body message_after(Body announced, std::span<const Effect> later) {
    for (const Effect& effect : later)
      if (const auto sent = sent_in<Body>(effect); sent && sent->task == announced.task) return *sent;
    return announced;
  }

  void alter(const View& view, const Effect& wanted, std::span<const Effect> later, Outbox& out) {
    const auto award = sent_in<Award>(wanted);
    const auto payment = sent_in<ContractPayment>(wanted);
    const auto* send = std::get_if<Send>(&wanted);
    if (award && send && lies_about_award_[award->task]) {
      Award changed = *award;
      if (lower(send->to.only(), changed.task, changed.payment))
        inject(out, "lied about the second price", Award::kName, send->to.only());
      return out.put(with_body(wanted, share(std::move(changed))));
    }
    if (payment && send && lies_about_payment_) {
      ContractPayment changed = *payment;
      if (lower(send->to.only(), changed.task, changed.amount))
        inject(out, "paid less", ContractPayment::kName, send->to.only());
      return out.put(with_body(wanted, share(std::move(changed))));
    }
    const auto* said = std::get_if<Emit>(&wanted);
    if (!said) return out.put(wanted);
    // Its books agree with its lies. Each entry precedes its message, so it decides for both.
    if (const auto* awarded = said->event->as<TaskAwarded>()) {
      TaskAwarded changed = *awarded;
      const Award announced{
          .auction = changed.auction, .task = changed.task, .attempt = changed.attempt, .payment = changed.payment};
      lies_about_award_[changed.task] = strikes(view, message_after(announced, later));
      if (lies_about_award_[changed.task]) lower(changed.bidder, changed.task, changed.payment);
      return out.emit(std::move(changed));
    }
    if (const auto* paid = said->event->as<BidderPaid>()) {
      BidderPaid changed = *paid;
      const ContractPayment announced{.auction = changed.auction, .task = changed.task, .amount = changed.amount};
      lies_about_payment_ = strikes(view, message_after(announced, later));
      if (lies_about_payment_) lower(changed.bidder, changed.task, changed.amount);
      return out.emit(std::move(changed));
    }
    out.put(wanted);
  }

  bool lower(AgentId bidder, std::uint64_t task, Millionths& amount) const {
    const auto asked = asked_.find({bidder, task});
    if (asked == asked_.end() || asked->second >= amount) return false;
    amount = asked->second;
    return true;
  }

  std::map<std::pair<AgentId, std::uint64_t>, Millionths> asked_;
  std::map<std::uint64_t, bool> lies_about_award_;  ///< by task
  bool lies_about_payment_ = false;
  std::vector<Effect> step_;  ///< the protocol's effects in the current step
};

const bool registered =
    BehaviourCatalog::add<FakeSecondPrice>(
        {.name = "fake_second_price",
         .family = "auction",
         .summary = "an auctioneer that pays the winner's price instead of the second price",
         .about =
             "Awards and payments state the winner's own price. Bids are sealed, so no bidder sees the difference. "
             "This is "
             "why bidders shade their bids if they do not trust the auctioneer. The checker auction_trust detects it.",
         .example = "- { behaviour: fake_second_price, agents: auctioneer }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("fake_second_price", kAttackedAuctioneer);

}  // namespace
}  // namespace conclave

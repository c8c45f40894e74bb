// Ring: bidders who have agreed not to compete (Graham, Marshall, "Collusive Bidder Behavior at Single-Object
// Second-Price and English Auctions", Journal of Political Economy 95, 1987). The members tell each other what they
// would ask for; for each task the best of them bids and the others abstain. Where the price that is paid is somebody
// else's, it bids truly: the ring gains by the rivals that are missing. Where it is its own, it asks for a share of the
// reserve. Who has not been heard of halfway to the deadline is not waited for. Where bidding goes on in rounds the
// members take turns, auction by auction. All must have the same `members`.

#include <algorithm>
#include <map>

#include "core/units.hpp"
#include "faults/behaviours/auction/bidding.hpp"
#include "words/auction/rules.hpp"

namespace conclave {
namespace {

/// From a member to the others: what it would offer in an auction; nothing if it will not bid.
struct RingOffer : RecordOf<RingOffer> {
  static constexpr std::string_view kName = "ring_offer";
  AgentId auctioneer = kNobody;
  std::uint64_t auction = 0;
  std::vector<TaskOffer> offers;
  static void fields(auto& self, auto& field) {
    field("auctioneer", self.auctioneer);
    field("auction", self.auction);
    field("offers", self.offers);
  }
};

class Ring final : public Behaviour {
 public:
  struct Options : MessageOptions {
    std::vector<std::string> members;
    Factor share = Factor::of(0.95);
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .require("members", &Options::members, "names of all members of the ring, such as `bidder[3]`")
              .add("share", &Options::share,
                   "share of the reserve that the bidding member asks for, if winners are paid their own price");
      return table;
    }
  };
  Ring(const Options& options, const Deployment& deployment)
      : Behaviour("ring", deployment, options),
        share_(static_cast<Millionths>(options.share.millionths)),
        members_(agents_called(options.members, deployment)) {}
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_names(options.members, deployment, written, diagnostics);
    if (options.members.empty()) diagnostics.error(written.at, "a ring without members");
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (const auto* offer = received_in<RingOffer>(input)) {
      const AgentId from = std::get<Message>(input).from;
      if (std::find(members_.begin(), members_.end(), from) == members_.end()) return;
      const AuctionName name{offer->auctioneer, offer->auction};
      pacts_[name].offers.emplace(from, offer->offers);
      return agree(view, name, false, out);
    }
    if (const auto* call = received_in<CallForBids>(input))
      pacts_[{std::get<Message>(input).from, call->auction}].call =
          std::static_pointer_cast<const CallForBids>(std::get<Message>(input).body);
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto declined = sent_in<BidDeclined>(wanted)) {
      const AuctionName name{outgoing(view, wanted)->peer, declined->auction};
      if (acts(view)) tell(view, name, {}, out);
      return out.put(wanted);
    }
    const auto bid = sent_in<Bid>(wanted);
    if (!bid || !strikes(view, *bid)) return out.put(wanted);
    const AuctionName name{bid->auctioneer, bid->auction};
    const auto pact = pacts_.find(name);
    if (pact == pacts_.end() || !pact->second.call) return out.put(wanted);
    if (bid->round > 0) return take_turn(view, *bid, wanted, *pact->second.call, out);
    pact->second.wanted = wanted;
    out.set_timer(timer(0, ++pact_count_), (pact->second.call->deadline - view.now) / 2);
    waiting_.emplace(pact_count_, name);
    tell(view, name, bid->offers, out);
    agree(view, name, false, out);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (const auto name = waiting_.extract(key.id)) agree(view, name.mapped(), true, out);
  }

 private:
  using AuctionName = std::pair<AgentId, std::uint64_t>;
  /// What the members know of each other's offers in one auction.
  struct Pact {
    std::shared_ptr<const CallForBids> call;
    std::optional<Effect> wanted;  ///< its own bid, held back until they have agreed
    std::map<AgentId, std::vector<TaskOffer>> offers;
  };

  void tell(const View& view, const AuctionName& name, std::vector<TaskOffer> offers, Outbox& out) {
    pacts_[name].offers.emplace(view.self, offers);
    RingOffer offer;
    offer.auctioneer = name.first;
    offer.auction = name.second;
    offer.offers = std::move(offers);
    const RecordPtr body = share(std::move(offer));
    for (const AgentId member : members_)
      if (member != view.self) out.send(member, body);
  }

  /// Bids for the tasks for which it is the best of those heard of, once that is all or time is up.
  void agree(const View& view, const AuctionName& name, bool time_is_up, Outbox& out) {
    Pact& pact = pacts_.at(name);
    if (!pact.wanted || (!time_is_up && pact.offers.size() < members_.size())) return;
    const Effect wanted = *std::exchange(pact.wanted, std::nullopt);
    Bid changed = *sent_in<Bid>(wanted);
    std::erase_if(changed.offers, [&](const TaskOffer& own) { return !best(pact, view.self, own); });
    if (changed.offers.empty()) return inject(out, "did not compete", Bid::kName, name.first);
    if (!make_by_name<MechanismCatalog>(pact.call->terms.mechanism)->truthful()) raise(changed, *pact.call);
    inject(out, "bid as agreed", Bid::kName, name.first);
    out.put(with_body(wanted, view.crypto.sign(std::move(changed))));
  }

  static bool best(const Pact& pact, AgentId self, const TaskOffer& own) {
    for (const auto& [member, offers] : pact.offers)
      for (const TaskOffer& offer : offers)
        if (offer.task == own.task && std::pair(offer.price, index(member)) < std::pair(own.price, index(self)))
          return false;
    return true;
  }

  void raise(Bid& bid, const CallForBids& call) const {
    for (TaskOffer& offer : bid.offers)
      for (const AuctionTask& task : call.tasks)
        if (task.number == offer.task) offer.price = std::max(offer.price, scaled(task.reserve, share_, kOne));
  }

  void take_turn(const View& view, const Bid& bid, const Effect& wanted, const CallForBids& call, Outbox& out) {
    if (members_[bid.auction % members_.size()] != view.self)
      return inject(out, "did not compete", Bid::kName, bid.auctioneer);
    Bid changed = bid;
    raise(changed, call);
    inject(out, "bid as agreed", Bid::kName, bid.auctioneer);
    out.put(with_body(wanted, view.crypto.sign(std::move(changed))));
  }

  const Millionths share_;
  const std::vector<AgentId> members_;
  std::map<AuctionName, Pact> pacts_;
  std::map<std::uint64_t, AuctionName> waiting_;  ///< by timer
  std::uint64_t pact_count_ = 0;
};

const bool registered = BehaviourCatalog::add<Ring>(
    {.name = "ring",
     .family = "auction",
     .summary = "a bidding ring: the cheapest member bids and the others abstain",
     .about = "For each task, the member with the lowest price bids. It keeps that price under a truthful mechanism "
              "such as `second_price`, and otherwise asks for at least `share` of the reserve. If bidding has several "
              "rounds, the members take turns instead. "
              "No auction rule prevents a cartel. Only outsiders and the reserve limit its profit. Compare the "
              "payments in the outcome with and without the ring.",
     .example = "- { behaviour: ring, agents: \"bidder[3]\", members: [\"bidder[2]\", \"bidder[3]\"] }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave

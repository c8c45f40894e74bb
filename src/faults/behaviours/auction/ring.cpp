// Ring: bidders who have agreed not to compete (Graham, Marshall, "Collusive Bidder Behavior at Single-Object
// Second-Price and English Auctions", Journal of Political Economy 95, 1987). The members tell each other what they
// would ask for; for each task the best of them bids and the others abstain (ring_choice.hpp). Who has not been heard
// of halfway to the deadline is not waited for. All must have the same `members`.
//
// Where the price that is paid is somebody else's, the best member bids truly: the ring gains by the rivals that are
// missing. Where it is its own, the ring asks for a share of the reserve. By default it does so only if nobody can
// undercut it, because its members would otherwise earn less than alone. In rounds it needs no share: its members leave
// each other's tasks alone, and lower a price only as far as an outsider forces them to.

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/units.hpp"
#include "faults/behaviours/auction/accomplices.hpp"
#include "faults/behaviours/auction/attacked_roles.hpp"
#include "faults/behaviours/auction/bidding.hpp"
#include "faults/behaviours/auction/ring_choice.hpp"
#include "words/auction/configured_market.hpp"
#include "words/auction/rules.hpp"

namespace conclave {
namespace {

constexpr AccompliceOption kRingMembers{.behaviour = "ring", .key = "members"};
constexpr Factor kUsualRingShare = Factor::of(0.95);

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
    std::optional<AccompliceNames> members;
    std::optional<Factor> share;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .add("members", &Options::members,
                   "all members of the ring, such as `bidder[0..2]`; by default all agents that have this behaviour, "
                   "so only several rings need it")
              .add("share", &Options::share,
                   "share of the reserve that the bidding member asks for, if winners are paid their own price. By "
                   "default 0.95 if the ring has all invited bidders and the buyer must buy; otherwise prices stay");
      return table;
    }
  };
  Ring(const Options& options, const Deployment& deployment)
      : Behaviour("ring", deployment, options),
        share_(options.share),
        members_(kRingMembers.agents(options.members, deployment)),
        estimate_(deployment.estimate) {}
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    kRingMembers.check(options.members, deployment, written, diagnostics);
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
    if (const auto* quote = received_in<PriceQuote>(input); quote && acts(view))
      return on_quote(view, std::get<Message>(input).from, *quote, out);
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
    if (bid->round > 0) return bid_in_round(view, *bid, wanted, pact->second, out);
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
    RingOffers offers;
    std::vector<Millionths> prices;  ///< of the latest quote, if bidding has several rounds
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
    const CallForBids& call = *pact.call;
    const auto mechanism = make_by_name<MechanismCatalog>(call.terms.mechanism);
    const bool has_rivals = pact.offers.size() < members_.size() || invites_outsiders(view.roster, name.first);
    const bool is_safe = !has_rivals && (call.terms.must_buy || !mechanism->by_score());
    const bool raises = !mechanism->truthful() && (share_ || is_safe);

    // A score also depends on records that the ring cannot see. Without a gain, no member risks that by abstaining.
    Bid changed = *sent_in<Bid>(wanted);
    if (mechanism->truthful() || raises || !mechanism->by_score()) {
      const std::set<std::uint64_t> own = tasks_of_ring_member(call, pact.offers, view.self, has_rivals);
      std::erase_if(changed.offers, [&](const TaskOffer& offer) { return !own.contains(offer.task); });
    }
    if (raises) raise(changed, call);

    // A member that abstains sends a bid without offers. Silence would teach the auctioneer to stop waiting for bids.
    inject(out, changed.offers.empty() ? "did not compete" : "bid as agreed", Bid::kName, name.first);
    out.put(with_body(wanted, view.crypto.sign(std::move(changed))));
  }

  /// Also true if the auctioneer's options do not say whom it invites.
  bool invites_outsiders(const Roster& roster, AgentId auctioneer) const {
    const Value* invited = auctioneer_option(estimate_, roster.group_of(auctioneer), "bidders");
    if (!invited) return true;

    const auto has_outsiders = [&](const Value& name) {
      const Group* group = roster.find(name.text);
      const auto is_in_group = [group](AgentId member) { return group->agents.contains(member); };
      return !group || std::cmp_less(std::ranges::count_if(members_, is_in_group), group->agents.count);
    };
    return invited->is_list() ? std::ranges::any_of(invited->items, has_outsiders) : has_outsiders(*invited);
  }

  void raise(Bid& bid, const CallForBids& call) const {
    const auto part = static_cast<Millionths>(share_.value_or(kUsualRingShare).millionths);
    for (TaskOffer& offer : bid.offers)
      for (const AuctionTask& task : call.tasks)
        if (task.number == offer.task) offer.price = std::max(offer.price, scaled(task.reserve, part, kOne));
  }

  /// The protocol sees the tasks that other members hold at a price of 0, so that it does not undercut them.
  void on_quote(const View& view, AgentId auctioneer, PriceQuote quote, Outbox& out) {
    pacts_[{auctioneer, quote.auction}].prices = quote.prices;
    for (std::size_t at = 0; at < std::min(quote.holders.size(), quote.prices.size()); at++)
      if (quote.holders[at] != view.self && std::ranges::count(members_, quote.holders[at]) > 0) quote.prices[at] = 0;

    const RecordPtr body = share(std::move(quote));
    forward(view, Message{auctioneer, body}, out);
  }

  /// A round leaves no time to agree. If all members ask for the same share, the auctioneer's lot chooses among them.
  void bid_in_round(const View& view, const Bid& bid, const Effect& wanted, const Pact& pact, Outbox& out) {
    const CallForBids& call = *pact.call;
    Bid changed = bid;
    if (share_ || (call.tasks.size() == 1 && !invites_outsiders(view.roster, bid.auctioneer))) {
      raise(changed, call);
    } else {
      undercut_barely(changed, pact);
    }

    inject(out, "bid as agreed", Bid::kName, bid.auctioneer);
    out.put(with_body(wanted, view.crypto.sign(std::move(changed))));
  }

  /// A member gives up a small part of its margin beyond epsilon, so that the cheapest member wins the round.
  static void undercut_barely(Bid& bid, const Pact& pact) {
    constexpr Millionths kMarginParts = 1000;
    for (TaskOffer& offer : bid.offers) {
      const std::uint64_t at = offer.task - pact.call->tasks.front().number;
      if (at >= pact.prices.size()) continue;
      const Millionths highest = pact.prices[at] - pact.call->terms.epsilon;
      if (offer.price < highest) offer.price = highest - (highest - offer.price) / kMarginParts;
    }
  }

  const std::optional<Factor> share_;
  const std::vector<AgentId> members_;
  const NetworkEstimate& estimate_;
  std::map<AuctionName, Pact> pacts_;
  std::map<std::uint64_t, AuctionName> waiting_;  ///< by timer
  std::uint64_t pact_count_ = 0;
};

const bool registered =
    BehaviourCatalog::add<Ring>(
        {.name = "ring",
         .family = "auction",
         .summary = "a bidding ring: the best member bids and the others abstain",
         .about =
             "For each task, the member with the best bid that meets the call's limits bids. It keeps its price under "
             "a truthful mechanism such as `second_price`, and otherwise asks for at least `share` of the reserve. A "
             "ring that cannot raise the price of a score auction bids as if alone. If bidding has several rounds, "
             "members never undercut each other. Against outsiders or in a lot they undercut as little as they can, "
             "unless `share` is set. "
             "No auction rule prevents a cartel. Only outsiders and the reserve limit its profit. Compare the "
             "payments in the outcome with and without the ring.",
         .example = "- { behaviour: ring, agents: \"bidder[2..3]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("ring", kAttackedBidder);

}  // namespace
}  // namespace conclave

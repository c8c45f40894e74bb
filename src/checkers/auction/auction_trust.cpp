// Whether an auctioneer deserves its bidders' trust. Bids are sealed: no bidder can tell whether all were considered,
// or what the second price was. This checker sees the envelopes arrive, and holds every auctioneer to its published
// rules, those that the scenario makes lie as well: it is there to catch them.
//
//   considered   every bid of an honest bidder that reached it before the deadline was scored, at its price
//   paid         the first award of a task promises what the mechanism makes of the prices that arrived
//
// What the auctioneer expects of a bidder beyond its price is its own opinion, and taken from its books. A delivery
// layer may hold a bid back until it is late, so only bids that come without one are judged; bidding in rounds is
// judged by auction_epsilon.

#include <fmt/core.h>

#include <map>
#include <tuple>

#include "checkers/auction_replay.hpp"
#include "checkers/violation.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/messages.hpp"

namespace conclave {
namespace {

class AuctionTrust final : public Checker {
 public:
  AuctionTrust(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  EventKinds interests() const override { return {EventKind::emitted, EventKind::sent, EventKind::delivered}; }

  void observe(const Event& event) override {
    if (event.kind == EventKind::emitted) {
      book_.observe(event);
      if (const auto* closed = event.record->as<TaskClosed>()) closed_.insert({event.agent, closed->auction});
    } else if (event.type && event.type->tag == kRecordTag<Bid>) {
      event.kind == EventKind::sent ? on_sent(event) : on_delivered(event);
    }
  }

  Verdict conclude(const RunEnd&) override {
    for (const auto& [name, auction] : book_.auctions) {
      if (auction.awarded.empty() && !closed_.contains(name)) continue;  // bidding was not over
      const AuctionReplay replay(auction);
      if (replay.mechanism().in_rounds()) continue;
      judge_considered(name, auction);
      judge_payments(name, auction, replay);
    }
    if (violation_) return violation_.verdict(judged_);
    if (judged_ == 0) return {false, "no sealed bid has arrived", 0};
    return {true, fmt::format("{} sealed bids considered, {} awards paid by the rule", judged_, paid_), judged_};
  }

 private:
  struct Arrival {
    EventPlace in;
    BidPtr bid;
  };

  void on_sent(const Event& event) {
    if (roster_.honest(event.agent))
      under_way_[{event.agent, event.message}] = std::static_pointer_cast<const Bid>(event.record);
  }
  void on_delivered(const Event& event) {
    const auto sent = under_way_.find({event.peer, event.message});
    if (sent == under_way_.end() || sent->second->auctioneer != event.agent) return;
    arrived_[{event.agent, sent->second->auction}].try_emplace(event.peer, Arrival{event, sent->second});
  }

  /// What the bidder has asked for the task in the envelope that arrived, or what the books say if none is known.
  Millionths price(const AuctionName& name, const BidScored& scored) const {
    const auto bids = arrived_.find(name);
    if (bids == arrived_.end()) return scored.price;
    const auto bid = bids->second.find(scored.bidder);
    if (bid == bids->second.end()) return scored.price;
    for (const TaskOffer& offer : bid->second.bid->offers)
      if (offer.task == scored.task) return offer.price;
    return scored.price;
  }

  void judge_considered(const AuctionName& name, const AuctionBook::Auction& auction) {
    const auto bids = arrived_.find(name);
    if (bids == arrived_.end()) return;
    std::map<std::pair<AgentId, std::uint64_t>, Millionths> considered;
    for (const auto& [task, all] : auction.scored)
      for (const auto& scored : all) considered[{scored->bidder, task}] = scored->price;
    for (const auto& [bidder, arrival] : bids->second) {
      if (arrival.in.time >= auction.opened->deadline) continue;
      judged_++;
      for (const TaskOffer& offer : arrival.bid->offers) {
        const auto found = considered.find({bidder, offer.task});
        if (found != considered.end() && found->second == offer.price) continue;
        fail(fmt::format("the bid of {} for task {} reached {} at {:.6f} s, {} before the deadline, and was {}",
                         roster_.name(bidder), offer.task, roster_.name(name.first), seconds(arrival.in.time),
                         rounded(auction.opened->deadline - arrival.in.time),
                         found == considered.end() ? "not considered" : "considered at another price"),
             {{name.first, bidder}, {{"auction", name.second}, {"task", offer.task}}, {arrival.in}});
      }
    }
  }

  void judge_payments(const AuctionName& name, const AuctionBook::Auction& auction, const AuctionReplay& replay) {
    const auto due =
        replay.settle(replay.score(replay.considered(), [&](const BidScored& scored) { return price(name, scored); }));
    for (const auto& [task, awards] : auction.awarded) {
      const auto& [said, award] = awards.front();
      const auto expected = due.find(task - auction.opened->tasks.front().number);
      if (award->attempt != 1 || expected == due.end()) continue;
      paid_++;
      if (expected->second == std::pair(award->bidder, award->payment)) continue;
      fail(fmt::format("at {:.6f} s {} awarded task {} to {} for {}; by the bids that reached it {} has won it for {}",
                       seconds(said.time), roster_.name(name.first), task, roster_.name(award->bidder),
                       units(award->payment), roster_.name(expected->second.first), units(expected->second.second)),
           {{name.first, award->bidder}, {{"auction", name.second}, {"task", task}}, {said}});
    }
  }

  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  const Roster& roster_;
  AuctionBook book_;
  std::set<AuctionName> closed_;                                   ///< auctions of which a task has ended
  std::map<std::pair<AgentId, std::uint64_t>, BidPtr> under_way_;  ///< by sender and its number for the message
  std::map<AuctionName, std::map<AgentId, Arrival>> arrived_;      ///< the first bid of each honest bidder
  std::uint64_t judged_ = 0;
  std::uint64_t paid_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionTrust>(
    {.name = "auction_trust",
     .family = "auction",
     .summary = "every timely bid is considered and paid by the rule; also checks Byzantine auctioneers"});

}  // namespace
}  // namespace conclave

// Epsilon-complementary slackness when the rounds of Bertsekas' auction are over, by the true costs of honest bidders:
// what a holder gains from its task at the final prices is within epsilon of the most that it could gain from any, or
// from none; who holds nothing could gain at most epsilon; and a task that nobody holds is still at its reserve. From
// these three follows that the assignment is within n epsilon of the best. A bidder can gain nothing from a task
// for which its quality is not accepted, or for which the auctioneer has rejected its offer.

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/accepted_quality.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction/rejected_offers.hpp"
#include "observers/checkers/auction_book.hpp"
#include "observers/ledgers/stall_timeline.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/missed.hpp"

namespace conclave {
namespace {

class AuctionEpsilon final : public Checker {
 public:
  AuctionEpsilon(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), no_case_(facts), stalls_(facts) {}

  EventKinds interests() const override { return stalls_.interests(); }

  bool reads_record(const RecordType& kind) const override {
    return stalls_.reads_record(kind) ||
           is_kind_among<AuctionOpened, BidPlaced, BidScored, PricesCutOff, PricesAgreed>(kind);
  }

  void observe(const Event& event) override {
    if (stalls_.observe(event)) return;
    if (const auto* placed = event.record->as<BidPlaced>())
      return void(offers_[{placed->auctioneer, placed->auction}][event.agent][placed->task] =
                      TrueOffer{placed->cost, placed->quality});
    if (!roster_.truthful(event.agent)) return;
    if (const auto* scored = event.record->as<BidScored>()) rejected_.note(event.agent, *scored);
    if (const auto* opened = event.record->as<AuctionOpened>())
      calls_.try_emplace({event.agent, opened->auction},
                         Call{event, std::static_pointer_cast<const AuctionOpened>(event.record)});
    if (const auto* cut = event.record->as<PricesCutOff>()) {
      const Call* auction = find_call(event.agent, cut->auction);
      if (auction && stalls_.faults().was_down(event.agent, {auction->opened_in.time, event.time})) return;
      fail(fmt::format("auction {} of {}: the deadline ended bidding after {}, before prices were agreed", cut->auction,
                       roster_.name(event.agent), counted(cut->rounds, "round")),
           {{event.agent}, {{"auction", cut->auction}}, {auction ? auction->opened_in : EventPlace(event), event}});
    }
    if (event.record->as<PricesAgreed>())
      agreed_.push_back({event, std::static_pointer_cast<const PricesAgreed>(event.record)});
  }

  Verdict conclude(const RunEnd& end) override {
    stalls_.finish(end.at);
    for (const auto& [said, agreed] : agreed_)
      if (const Call* auction = find_call(said.agent, agreed->auction)) judge(said, *auction, *agreed);
    if (violation_) return violation_.verdict(judged_);
    if (judged_ == 0) return no_case_.verdict("no prices were agreed on");
    return {true, fmt::format("{} within epsilon of their best at the final prices", counted(judged_, "bidder")),
            judged_};
  }

 private:
  struct Call {
    EventPlace opened_in;
    std::shared_ptr<const AuctionOpened> opened;
  };

  struct TrueOffer {
    Millionths cost = 0;
    Millionths quality = 0;
  };

  const Call* find_call(AgentId auctioneer, std::uint64_t auction) const {
    const auto found = calls_.find({auctioneer, auction});
    return found == calls_.end() ? nullptr : &found->second;
  }

  void judge(const EventPlace& said, const Call& auction, const PricesAgreed& agreed) {
    const AgentId auctioneer = said.agent;
    const std::vector<AuctionTask>& tasks = auction.opened->tasks;
    const Millionths epsilon = auction.opened->terms.epsilon;
    for (std::size_t at = 0; at < tasks.size(); at++)
      if (agreed.holders[at] == kNobody && agreed.prices[at] != tasks[at].reserve)
        fail(fmt::format("auction {} of {}: nobody holds task {}, but its price is {}", agreed.auction,
                         roster_.name(auctioneer), tasks[at].number, units(agreed.prices[at])),
             {{auctioneer}, {{"auction", agreed.auction}, {"task", tasks[at].number}}, {said}});
    const TimeWindow bidding{auction.opened_in.time, said.time};
    if (!stalls_.follows_rounds(auctioneer, bidding)) return;
    const auto known = offers_.find({auctioneer, agreed.auction});
    if (known == offers_.end()) return;
    for (const auto& [bidder, offers] : known->second) {
      if (!stalls_.follows_rounds(bidder, bidding)) continue;
      judged_++;
      Millionths best = 0, own = 0;
      for (std::size_t at = 0; at < tasks.size(); at++) {
        const auto offer = offers.find(tasks[at].number);
        if (offer == offers.end()) continue;
        const Millionths gain = agreed.prices[at] - offer->second.cost;
        if (is_quality_accepted(auction.opened->terms, tasks[at], offer->second.quality) &&
            !rejected_.contains({auctioneer, agreed.auction}, bidder, tasks[at].number))
          best = std::max(best, gain);
        if (agreed.holders[at] == bidder) own = gain;
      }
      if (own + epsilon < best)
        fail(fmt::format("auction {} of {}: {} gains {} where it could gain {} at these prices", agreed.auction,
                         roster_.name(auctioneer), roster_.name(bidder), units(own), units(best)),
             {{bidder, auctioneer}, {{"auction", agreed.auction}}, {said}});
    }
  }
  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  const Roster& roster_;
  const NoAuctionCase no_case_;
  StallTimeline stalls_;
  RejectedOffers rejected_;
  std::map<AuctionName, Call> calls_;
  std::map<AuctionName, std::map<AgentId, std::map<std::uint64_t, TrueOffer>>> offers_;
  std::vector<std::pair<EventPlace, std::shared_ptr<const PricesAgreed>>> agreed_;  ///< and where it was said
  std::uint64_t judged_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionEpsilon>(
    {.name = "auction_epsilon",
     .family = "auction",
     .summary = "at the final prices no bidder could gain more than epsilon with another task",
     .about = "A case is an honest bidder at the final prices of an auction. It leaves out the rejected offers, and "
              "the other tasks of a bidder that misses a criterion other than quality and performance. "
              "An agent is excused if it was down, delayed by `slow` or working off waiting inputs while a mechanism "
              "with rounds took bids.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

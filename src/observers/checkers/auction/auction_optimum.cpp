// Several tasks at once: how good the assignment is that was made, against the best there is. That is found here
// without the library that the mechanism uses (lot_optimum.hpp).
//
//   vcg         the bids' prices: exactly the best; payments are price + W(N) - W(N without i)
//   bertsekas   true costs of honest bidders: within n epsilon of the best, n tasks
//
// The value of an assignment is the sum of what it saves against the reserves.

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/accepted_quality.hpp"
#include "observers/checkers/auction/award_rule.hpp"
#include "observers/checkers/auction/lot_optimum.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction/open_auctions.hpp"
#include "observers/checkers/auction/rejected_offers.hpp"
#include "observers/ledgers/stall_timeline.hpp"
#include "words/auction/amounts.hpp"

namespace conclave {
namespace {

class AuctionOptimum final : public Checker {
 public:
  AuctionOptimum(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), no_case_(facts), stalls_(facts), auctions_(facts, Auctioneers::truthful) {}

  EventKinds interests() const override { return stalls_.interests(); }

  bool reads_record(const RecordType& kind) const override {
    return stalls_.reads_record(kind) || auctions_.reads_record(kind) ||
           is_kind_among<BidPlaced, BidScored, PricesAgreed>(kind);
  }

  void observe(const Event& event) override {
    if (stalls_.observe(event)) return;
    if (event.record->as<BidPlaced>()) {
      const auto placed = std::static_pointer_cast<const BidPlaced>(event.record);
      placed_[{placed->auctioneer, placed->auction}].emplace_back(event.agent, placed);
    } else if (roster_.truthful(event.agent)) {
      auctions_.observe(event);
      if (const auto* scored = event.record->as<BidScored>()) rejected_.note(event.agent, *scored);
      if (const auto* agreed = event.record->as<PricesAgreed>())
        holders_[{event.agent, agreed->auction}] = agreed->holders;
    }
  }

  Verdict conclude(const RunEnd& end) override {
    stalls_.finish(end.at);
    for (const auto& [name, auction] : auctions_.all()) {
      if (auction.awarded.empty()) continue;
      const AwardRule rule = award_rule_of(auction.opened->terms);
      if (rule == AwardRule::optimal) judge_exact(name, auction);
      if (rule == AwardRule::nearly_optimal) judge_within(name, auction);
    }
    if (violation_) return violation_.verdict(judged_);
    if (judged_ == 0) return no_case_.verdict("no auction of several tasks to judge");
    return {true, fmt::format("{}, the worst {} below the optimum", counted(judged_, "assignment"), units(worst_)),
            judged_};
  }

 private:
  using Savings = LotSavings;

  static Millionths& at(Savings& savings, AgentId bidder, const OpenAuction& auction, std::uint64_t task) {
    std::vector<Millionths>& row = savings[bidder];
    row.resize(auction.opened->tasks.size());
    return row[task - auction.opened->tasks.front().number];
  }

  /// The first award of each task: what came of the mechanism before anybody failed.
  template <class Visit>
  static void first_awards(const OpenAuction& auction, Visit&& visit) {
    for (const auto& [task, awards] : auction.awarded)
      if (awards.front().award->attempt == 1) visit(*awards.front().award);
  }

  void judge_exact(const AuctionName& name, const OpenAuction& auction) {
    Savings savings;
    for (const ScoredBids::Row& bid : auction.bids().rows())
      if (bid.is_feasible()) at(savings, bid.bidder, auction, bid.task) = auction.task(bid.task)->reserve - bid.price;
    const LotOptimum optimum(savings, auction.opened->tasks.size());
    Millionths saved = 0;
    first_awards(auction, [&](const TaskAwarded& award) {
      const Millionths own = at(savings, award.bidder, auction, award.task);
      saved += own;
      const Millionths price = auction.task(award.task)->reserve - own;
      const Millionths due = price + optimum.contribution(award.bidder);
      if (award.payment != due)
        fail(fmt::format("auction {} of {} pays {} to {} for task {}; its presence is worth {}", name.second,
                         roster_.name(name.first), units(award.payment), roster_.name(award.bidder), award.task,
                         units(due)),
             {{name.first, award.bidder},
              {{"auction", name.second}, {"task", award.task}},
              auction.shown_by(award.task, {award.bidder})});
    });
    note(name, auction, saved, optimum.total(), 0);
  }

  void judge_within(const AuctionName& name, const OpenAuction& auction) {
    const auto placed = placed_.find(name);
    if (placed == placed_.end()) return;
    const TimeWindow bidding{auction.opened_in.time, auction.awarded.begin()->second.front().said.time};
    if (!stalls_.follows_rounds(name.first, bidding)) return;
    Savings savings;
    for (const auto& [bidder, bid] : placed->second) {
      if (!stalls_.follows_rounds(bidder, bidding)) {
        // If it holds nothing at the agreed prices, the bound still applies to the other bidders.
        const auto holders = holders_.find(name);
        if (holders == holders_.end() || std::ranges::count(holders->second, bidder) > 0) return;
        continue;
      }
      const auto awards = auction.awarded.find(bid->task);
      const bool has_won = awards != auction.awarded.end() && awards->second.front().award->bidder == bidder;
      if (!has_won && rejected_.contains(name, bidder, bid->task)) continue;
      const AuctionTask* task = auction.task(bid->task);
      if (task && is_quality_accepted(auction.opened->terms, *task, bid->quality))
        at(savings, bidder, auction, bid->task) = task->reserve - bid->cost;
    }
    Millionths saved = 0;
    first_awards(auction, [&](const TaskAwarded& award) { saved += at(savings, award.bidder, auction, award.task); });
    const std::size_t tasks = auction.opened->tasks.size();
    note(name, auction, saved, LotOptimum(savings, tasks).total(),
         static_cast<Millionths>(tasks) * auction.opened->terms.epsilon);
  }

  void note(const AuctionName& name, const OpenAuction& auction, Millionths saved, Millionths most,
            Millionths allowed) {
    judged_++;
    worst_ = std::max(worst_, most - saved);
    if (most - saved > allowed)
      fail(fmt::format("auction {} of {} saves {} where {} can be saved; {} less is allowed", name.second,
                       roster_.name(name.first), units(saved), units(most), units(allowed)),
           {{name.first}, {{"auction", name.second}}, auction.shown()});
  }
  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  const Roster& roster_;
  const NoAuctionCase no_case_;
  StallTimeline stalls_;
  RejectedOffers rejected_;
  OpenAuctions auctions_;  ///< None is forgotten, because they are judged once the stalls are known.
  std::map<AuctionName, std::vector<AgentId>> holders_;  ///< at the agreed prices
  std::map<AuctionName, std::vector<std::pair<AgentId, std::shared_ptr<const BidPlaced>>>> placed_;
  std::uint64_t judged_ = 0;
  Millionths worst_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionOptimum>(
    {.name = "auction_optimum",
     .family = "auction",
     .summary = "assignments of several tasks are as near to the best as their mechanism claims; VCG payments",
     .about = "A case is an assignment by `vcg` or `bertsekas`. In `bertsekas`, it leaves out the "
              "same offers as `auction_epsilon`. "
              "An agent is excused if it was down, delayed by `slow` or working off waiting inputs while a mechanism "
              "with rounds took bids.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

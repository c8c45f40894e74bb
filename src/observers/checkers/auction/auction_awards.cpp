// The published rule is obeyed: an award goes to the best of the bids that can be considered and have not had their
// chance, and promises the payment that the mechanism says. Scores are what their parts and the risk make them, and no
// bid above the reserve is considered. The rules are written here once more, for one task, from their definitions.
//
//   contract_net, confirmed_contract_net, first_score   best score      its price
//   second_score                                        best score      price + (score - next score), <= the reserve
//   first_price                                         lowest price    its price
//   second_price                                        lowest price    the next price, <= the reserve
//
// A buyer who need not buy awards nothing if no bid is worth what it costs, and only then. Nothing is awarded
// after the end of an auction. With `records: per_task`, a score follows the record of its task. If tasks have their
// own `criteria`, the bids are scored again by the weights in their call.
//
// Auctions of several tasks are judged by auction_optimum, those in rounds by auction_epsilon.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/award_rule.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction/open_auctions.hpp"
#include "observers/checkers/auction/task_record_audit.hpp"
#include "observers/checkers/auction_replay.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/configured_market.hpp"

namespace conclave {
namespace {

const std::set<AwardRule> kJudged{AwardRule::best_score, AwardRule::lowest_price, AwardRule::next_price,
                                  AwardRule::next_score};

class AuctionAwards final : public Checker {
 public:
  AuctionAwards(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), no_case_(facts), open_(facts, Auctioneers::truthful), records_(facts) {
    for (const Group& group : roster_.groups())
      if (has_task_criteria(facts.estimate, group)) groups_with_task_criteria_.insert(group.agents.first);
  }

  bool reads_record(const RecordType& kind) const override {
    return open_.reads_record(kind) || records_.reads_record(kind);
  }

  void observe(const Event& event) override {
    if (!roster_.truthful(event.agent)) return;
    if (const auto* award = event.record->as<TaskAwarded>();
        award && open_.is_forgotten({event.agent, award->auction})) {
      violation_.judging({event.agent, award->auction});
      fail(fmt::format("at {:.6f} s {} awarded task {} to {}, after the end of its auction", seconds(event.time),
                       roster_.name(event.agent), award->task, roster_.name(award->bidder)),
           {{event.agent, award->bidder}, {{"auction", award->auction}, {"task", award->task}}, {event}});
    }
    if (const auto finding = records_.observe(event)) {
      violation_.judging({event.agent, finding->auction});
      fail(fmt::format("at {:.6f} s {} {}", seconds(event.time), roster_.name(event.agent), finding->text),
           {{event.agent, finding->bidder}, {{"auction", finding->auction}}, {event}});
    }
    if (const auto ended = open_.observe(event)) {
      judge(*ended, *open_.find(*ended));
      open_.forget(*ended);
    }
  }

  Verdict conclude(const RunEnd&) override {
    for (const auto& [name, auction] : open_.all()) judge(name, auction);
    if (violation_) return violation_.verdict(judged_);
    if (judged_ == 0) return no_case_.verdict("no award of a single task to judge");
    std::string detail = fmt::format("{} of {}", counted(judged_ - declined_, "award"), counted(scores_, "bid"));
    if (declined_ > 0)
      detail += fmt::format(", {} at a loss", counted(declined_, "task not bought", "tasks not bought"));
    return {true, std::move(detail), judged_};
  }

 private:
  using Bid = ScoredBids::Row;

  void judge(const AuctionName& name, const OpenAuction& auction) {
    violation_.judging(name);
    const ScoredBids& bids = auction.bids();
    for (const Bid& bid : bids.rows()) judge_score(name, auction, bid, bids.parts(bid));
    if (groups_with_task_criteria_.contains(roster_.group_of(name.first).agents.first)) judge_weights(name, auction);
    if (auction.opened->tasks.size() > 1 || !kJudged.contains(award_rule_of(auction.opened->terms))) return;
    for (const auto& [task, awards] : auction.awarded) judge_awards(name, auction, task, awards);
    const std::uint64_t task = auction.opened->tasks.front().number;
    if (auction.declined(task)) judge_declined(name, auction, task);
  }

  void judge_score(const AuctionName& name, const OpenAuction& auction, const Bid& bid,
                   std::span<const Millionths> parts) {
    scores_++;
    if (!bid.is_feasible()) return;
    Millionths sum = 0;
    for (const Millionths part : parts) sum += part;
    const auto about = [&]() -> Subject {
      return {{bid.bidder}, {{"auction", name.second}, {"task", bid.task}}, auction.shown_by(bid.task, {bid.bidder})};
    };
    if (bid.score != sum - scaled(auction.opened->terms.risk_aversion, bid.risk, kOne))
      fail(fmt::format("the score {} of {} in auction {} is not the sum of its parts less its risk", units(bid.score),
                       roster_.name(bid.bidder), name.second),
           about());
    if (const AuctionTask* task = auction.task(bid.task); !task || bid.price > task->reserve)
      fail(fmt::format("{} asks for {} in auction {}, more than the reserve, and is considered",
                       roster_.name(bid.bidder), units(bid.price), name.second),
           about());
  }

  void judge_weights(const AuctionName& name, const OpenAuction& auction) {
    const AuctionReplay replay(auction.for_replay());
    const std::vector<ConsideredBid>& bids = replay.considered();
    const std::vector<ScoredBid> expected = replay.score(bids);
    if (expected.size() != bids.size()) return;  // judge_score() reports a bid above the reserve.

    for (std::size_t i = 0; i < bids.size(); i++) {
      const BidScored& bid = *bids[i];
      if (bid.score == expected[i].score) continue;
      return fail(
          fmt::format("the score of {} in auction {} is {}, but the weights of its task give {}",
                      roster_.name(bid.bidder), name.second, units(bid.score), units(expected[i].score)),
          {{bid.bidder}, {{"auction", name.second}, {"task", bid.task}}, auction.shown_by(bid.task, {bid.bidder})});
    }
  }

  void judge_declined(const AuctionName& name, const OpenAuction& auction, std::uint64_t task) {
    judged_++;
    declined_++;
    const ScoredBids& bids = auction.bids();
    for (const Bid& bid : bids.rows())
      if (bid.task == task && bid.is_feasible() && bid.score >= 0)
        fail(fmt::format("{} awarded task {} to nobody, though the bid of {} is worth what it costs",
                         roster_.name(name.first), task, roster_.name(bid.bidder)),
             {{name.first, bid.bidder},
              {{"auction", name.second}, {"task", task}},
              auction.shown_by(task, {bid.bidder})});
  }

  void judge_awards(const AuctionName& name, const OpenAuction& auction, std::uint64_t task,
                    const std::vector<AuctionBook::Award>& awards) {
    const AwardRule rule = award_rule_of(auction.opened->terms);
    const bool by_price = rule == AwardRule::lowest_price || rule == AwardRule::next_price;
    const ScoredBids& bids = auction.bids();
    std::vector<const Bid*> left;
    for (const Bid& bid : bids.rows())
      if (bid.task == task && bid.is_feasible()) left.push_back(&bid);
    const auto ranked = std::min(std::ssize(left), std::ssize(awards) + 1);  // the winners and the next best
    std::partial_sort(left.begin(), left.begin() + ranked, left.end(), [by_price](const Bid* a, const Bid* b) {
      const Millionths first = by_price ? a->price : -a->score, second = by_price ? b->price : -b->score;
      return first != second ? first < second : std::pair(a->tie, a->bidder) < std::pair(b->tie, b->bidder);
    });
    for (const auto& [said, award] : awards) {
      judged_++;
      const std::string what = fmt::format("at {:.6f} s {} awarded task {} to {}", seconds(said.time),
                                           roster_.name(name.first), task, roster_.name(award->bidder));
      Subject about{{name.first, award->bidder}, {{"auction", name.second}, {"task", task}}, {}};
      about.events = auction.shown_by(task, {award->bidder, left.empty() ? kNobody : left.front()->bidder});
      about.events.back() = said;
      if (left.empty()) return fail(what + ", who has not bid or has had its chance", about);
      if (left.front()->bidder != award->bidder)
        return fail(fmt::format("{}, but the best bid is that of {}", what, roster_.name(left.front()->bidder)), about);
      if (!auction.opened->terms.must_buy && !by_price && award->score < 0)
        return fail(what + ", whose bid is worth less than it costs", about);
      const Millionths due = payment(auction.opened->terms, left, auction.task(task)->reserve);
      if (award->payment != due)
        return fail(fmt::format("{} for {}; the rule says {}", what, units(award->payment), units(due)), about);
      left.erase(left.begin());
    }
  }

  /// What the best of these, ranked, is to be paid.
  static Millionths payment(const AuctionTerms& terms, const std::vector<const Bid*>& ranked, Millionths reserve) {
    const AwardRule rule = award_rule_of(terms);
    const Bid& best = *ranked[0];
    const Millionths next = ranked.size() > 1 ? ranked[1]->score : 0;
    if (rule == AwardRule::next_price) return ranked.size() > 1 ? std::min(ranked[1]->price, reserve) : reserve;
    if (rule == AwardRule::next_score && !terms.must_buy)
      return std::min(best.price + best.score - std::max<Millionths>(next, 0), reserve);
    if (rule == AwardRule::next_score)
      return ranked.size() > 1 ? std::min(best.price + best.score - next, reserve) : reserve;
    return best.price;
  }

  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  const Roster& roster_;
  const NoAuctionCase no_case_;
  OpenAuctions open_;
  TaskRecordAudit records_;
  /// The first agent of each such group.
  std::set<AgentId> groups_with_task_criteria_;
  std::uint64_t judged_ = 0;
  std::uint64_t declined_ = 0;  ///< of these, tasks that the buyer did without
  std::uint64_t scores_ = 0;
  AuctionViolation violation_;
};

const bool registered = CheckerCatalog::add<AuctionAwards>(
    {.name = "auction_awards",
     .family = "auction",
     .summary = "the best bid wins and is promised what the mechanism says",
     .about = "A case is an award of a single task, or the decision not to buy it. With `records: per_task`, each "
              "score must also follow the bidder's record for the name of its task. If a task has its own `criteria`, "
              "its scores must follow those weights. No award may follow the end of its auction. Under `must_buy: "
              "false`, a task with a worthwhile bid may go unawarded only if the auctioneer reports that its link was "
              "busy, or that it was too late for the task's `due`.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

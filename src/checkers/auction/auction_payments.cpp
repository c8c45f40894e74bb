// Money: who has fulfilled its contract is paid what the award said, once, and nobody else is paid; never more than the
// reserve, and never less than the winner had asked for, so that nobody is worse off for having bid (individual
// rationality). For honest bidders their true cost counts as well, which only they and this checker know.

#include <fmt/core.h>

#include <map>
#include <tuple>

#include "checkers/auction_book.hpp"
#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "words/auction/amounts.hpp"

namespace conclave {
namespace {

class AuctionPayments final : public Checker {
 public:
  AuctionPayments(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  void observe(const Event& event) override {
    if (const auto* placed = event.record->as<BidPlaced>())
      return void(costs_[{placed->auctioneer, placed->task, event.agent}] = std::min(placed->cost, placed->price));
    if (!roster_.truthful(event.agent)) return;
    book_.observe(event);
    dispatch<ContractEnded, BidderPaid>(
        *event.record, Overload{
                           [&](const ContractEnded& ended) {
                             if (ended.end == ContractEnd::fulfilled && ended.quality_delivered >= ended.quality_due)
                               fulfilled_[{event.agent, ended.task}] = {ended.bidder, event};
                           },
                           [&](const BidderPaid& paid) { on_paid(event, paid); },
                       });
  }

  Verdict conclude(const RunEnd&) override {
    for (const auto& [task, contract] : fulfilled_)
      if (!paid_.contains(task))
        fail(fmt::format("{} has fulfilled task {} of {} and was not paid", roster_.name(contract.bidder), task.second,
                         roster_.name(task.first)),
             {{task.first, contract.bidder}, {{"task", task.second}}, {contract.fulfilled}});
    std::size_t declined = 0;  // who is paid for a task without an award is a violation above
    for (const auto& [name, auction] : book_.auctions)
      for (const AuctionTask& task : auction.opened->tasks) declined += auction.declined(task.number);
    const std::size_t judged = paid_.size() + declined;
    if (violation_) return violation_.verdict(judged);
    if (judged == 0) return {false, "nobody has been paid", 0};
    return {true, fmt::format("{} payments, {} in all", paid_.size(), units(total_)), judged};
  }

 private:
  void on_paid(const Event& event, const BidderPaid& paid) {
    const std::string what =
        fmt::format("at {:.6f} s {} paid {} to {} for task {}", seconds(event.time), roster_.name(event.agent),
                    units(paid.amount), roster_.name(paid.bidder), paid.task);
    const Subject about{{event.agent, paid.bidder}, {{"auction", paid.auction}, {"task", paid.task}}, {event}};
    const TaskName task{event.agent, paid.task};
    if (const auto [earlier, first] = paid_.emplace(task, event); !first)
      return fail(what + ", for the second time", {about.agents, about.things, {earlier->second, event}});
    total_ += paid.amount;
    const auto fulfilled = fulfilled_.find(task);
    if (fulfilled == fulfilled_.end() || fulfilled->second.bidder != paid.bidder)
      return fail(what + ", who has not fulfilled it", about);
    const AuctionBook::Auction* auction = book_.find(event.agent, paid.auction);
    if (!auction || !auction->task(paid.task)) return fail(what + ", which was never called", about);
    if (paid.amount > auction->task(paid.task)->reserve) fail(what + ", more than the reserve", about);
    judge_award(about, what, *auction, paid);
    const auto cost = costs_.find({event.agent, paid.task, paid.bidder});
    if (roster_.truthful(paid.bidder) && cost != costs_.end() && paid.amount < cost->second)
      fail(fmt::format("{}, whose cost is {}", what, units(cost->second)), about);
  }

  void judge_award(Subject about, const std::string& what, const AuctionBook::Auction& auction,
                   const BidderPaid& paid) {
    const auto awards = auction.awarded.find(paid.task);
    if (awards == auction.awarded.end()) return fail(what + ", without an award", about);
    about.events.insert(about.events.begin(), awards->second.back().said);
    const TaskAwarded& award = *awards->second.back().award;
    if (award.bidder != paid.bidder) return fail(what + ", who has not been awarded it", about);
    if (award.payment != paid.amount) fail(fmt::format("{}, but the award said {}", what, units(award.payment)), about);
    const auto scored = auction.scored.find(paid.task);
    if (scored == auction.scored.end()) return;
    for (const auto& bid : scored->second)
      if (bid->bidder == paid.bidder && paid.amount < bid->price)
        fail(fmt::format("{}, who asked for {}", what, units(bid->price)), about);
  }

  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  struct Contract {
    AgentId bidder;
    EventPlace fulfilled;
  };

  const Roster& roster_;
  AuctionBook book_;
  std::map<std::tuple<AgentId, std::uint64_t, AgentId>, Millionths> costs_;  ///< or the price, if it bid below cost
  std::map<TaskName, Contract> fulfilled_;
  std::map<TaskName, EventPlace> paid_;
  Millionths total_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionPayments>(
    {.name = "auction_payments",
     .family = "auction",
     .summary = "a fulfilled contract is paid once as awarded, between cost and reserve",
     .traits = {.checker = {.property = PropertyKind::safety}}});

}  // namespace
}  // namespace conclave

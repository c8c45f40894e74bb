// Money: who has fulfilled its contract is paid what the award said, once, and nobody else is paid; never more than the
// reserve, and never less than the winner had asked for, so that nobody is worse off for having bid (individual
// rationality). For honest bidders their true cost counts as well, which only they and this checker know.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/containers/packed_table.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction/open_auctions.hpp"
#include "observers/ledgers/auction/auction_map.hpp"
#include "observers/ledgers/packed_place.hpp"
#include "words/auction/amounts.hpp"

namespace conclave {
namespace {

class AuctionPayments final : public Checker {
 public:
  AuctionPayments(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), no_case_(facts), open_(facts, Auctioneers::truthful) {}

  bool reads_record(const RecordType& kind) const override {
    return open_.reads_record(kind) || is_kind_among<BidPlaced, ContractEnded, BidderPaid>(kind);
  }

  void observe(const Event& event) override {
    if (const auto* placed = event.record->as<BidPlaced>()) return on_placed(event.agent, *placed);
    if (!roster_.truthful(event.agent)) return;
    const std::optional<AuctionName> over = open_.observe(event);
    dispatch<ContractEnded, BidderPaid, TaskClosed>(
        *event.record, Overload{
                           [&](const ContractEnded& ended) {
                             if (ended.end == ContractEnd::fulfilled && ended.quality_delivered >= ended.quality_due)
                               fulfilled_[{event.agent, ended.task}] = {ended.bidder, event};
                           },
                           [&](const BidderPaid& paid) { on_paid(event, paid); },
                           [&](const TaskClosed& closed) { on_closed(event.agent, closed); },
                       });
    if (!over || unsettled_.contains(*over)) return;
    declined_ += declined_in(*open_.find(*over));
    open_.forget(*over);
  }

  Verdict conclude(const RunEnd&) override {
    for (const auto& [task, contract] : fulfilled_)
      if (!is_paid(task))
        fail(fmt::format("{} has fulfilled task {} of {} and was not paid", roster_.name(contract.bidder), task.second,
                         roster_.name(task.first)),
             {{task.first, contract.bidder}, {{"task", task.second}}, {contract.fulfilled}});
    std::size_t judged = payments_ + declined_;  // who is paid for a task without an award is a violation above
    for (const auto& [name, auction] : open_.all()) judged += declined_in(auction);
    if (violation_) return violation_.verdict(judged);
    if (judged == 0) return no_case_.verdict("nobody has been paid");
    return {.detail = fmt::format("{}, each as awarded, with a sum of {:.6g}", counted(payments_, "payment"),
                                  static_cast<double>(total_) / 1e6),
            .judged = judged};
  }

 private:
  static std::size_t declined_in(const OpenAuction& auction) {
    std::size_t declined = 0;
    for (const AuctionTask& task : auction.opened->tasks) declined += auction.declined(task.number);
    return declined;
  }

  bool is_paid(const TaskName& task) { return paid_[task.first].get(task.second).has_value(); }

  void on_placed(AgentId bidder, const BidPlaced& placed) {
    const TaskName task{placed.auctioneer, placed.task};
    // Only a task that is not settled has costs.
    if (const Costs* known = costs_.find(task); !known || known->empty())
      if (!roster_.truthful(placed.auctioneer) || settled_[placed.auctioneer].contains(placed.task)) return;
    costs_[task].emplace_back(bidder, std::min(placed.cost, placed.price));
  }

  void on_closed(AgentId auctioneer, const TaskClosed& closed) {
    const TaskName task{auctioneer, closed.task};
    if ((closed.done || fulfilled_.contains(task)) && !is_paid(task))
      return void(unsettled_.insert({auctioneer, closed.auction}));
    settled_[auctioneer].insert(closed.task);
    costs_.erase(task);
    fulfilled_.erase(task);
  }

  void on_paid(const Event& event, const BidderPaid& paid) {
    const std::string what =
        fmt::format("at {:.6f} s {} paid {} to {} for task {}", seconds(event.time), roster_.name(event.agent),
                    units(paid.amount), roster_.name(paid.bidder), paid.task);
    const Subject about{{event.agent, paid.bidder}, {{"auction", paid.auction}, {"task", paid.task}}, {event}};
    const TaskName task{event.agent, paid.task};
    if (const auto [earlier, first] = paid_[event.agent].insert(paid.task, PackedPlace(event)); !first)
      return fail(what + ", for the second time", {about.agents, about.things, {earlier->place(), event}});
    payments_++;
    total_ += paid.amount;
    const auto fulfilled = fulfilled_.find(task);
    if (fulfilled == fulfilled_.end() || fulfilled->second.bidder != paid.bidder)
      return fail(what + ", who has not fulfilled it", about);
    const OpenAuction* auction = open_.find({event.agent, paid.auction});
    if (!auction || !auction->task(paid.task)) return fail(what + ", which was never called", about);
    if (paid.amount > auction->task(paid.task)->reserve) fail(what + ", more than the reserve", about);
    judge_award(about, what, *auction, paid);
    const Costs& costs = costs_[task];
    const auto cost =
        std::find_if(costs.rbegin(), costs.rend(), [&](const auto& bid) { return bid.first == paid.bidder; });
    if (roster_.truthful(paid.bidder) && cost != costs.rend() && paid.amount < cost->second)
      fail(fmt::format("{}, whose cost is {}", what, units(cost->second)), about);
  }

  void judge_award(Subject about, const std::string& what, const OpenAuction& auction, const BidderPaid& paid) {
    const auto awards = auction.awarded.find(paid.task);
    if (awards == auction.awarded.end()) return fail(what + ", without an award", about);
    about.events.insert(about.events.begin(), awards->second.back().said);
    const TaskAwarded& award = *awards->second.back().award;
    if (award.bidder != paid.bidder) return fail(what + ", who has not been awarded it", about);
    if (award.payment != paid.amount) fail(fmt::format("{}, but the award said {}", what, units(award.payment)), about);
    for (const ScoredBids::Row& bid : auction.bids().rows())
      if (bid.bidder == paid.bidder && bid.task == paid.task && paid.amount < bid.price)
        fail(fmt::format("{}, who asked for {}", what, units(bid.price)), about);
  }

  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  struct Contract {
    AgentId bidder;
    EventPlace fulfilled;
  };

  /// Of each bid in the order of time; the price, if that is below the cost.
  using Costs = std::vector<std::pair<AgentId, Millionths>>;

  const Roster& roster_;
  const NoAuctionCase no_case_;
  OpenAuctions open_;
  std::set<AuctionName> unsettled_;       ///< they have closed a task that is still to be paid
  std::map<AgentId, NumberSet> settled_;  ///< tasks, by auctioneer
  AuctionMap<Costs> costs_;
  std::map<TaskName, Contract> fulfilled_;
  std::map<AgentId, PackedTable<PackedPlace>> paid_;  ///< by auctioneer and task
  std::size_t payments_ = 0;
  std::size_t declined_ = 0;  ///< tasks of forgotten auctions
  Millionths total_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionPayments>(
    {.name = "auction_payments",
     .family = "auction",
     .summary = "a fulfilled contract is paid once as awarded, between cost and reserve",
     .about = "A case is a payment, or the decision not to buy a task.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

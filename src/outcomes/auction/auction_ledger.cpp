#include "outcomes/auction/auction_ledger.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "words/auction/missed.hpp"

namespace conclave {

namespace {

std::string tasks_text(std::uint64_t count) {
  return fmt::format("{} {}", count, count == 1 ? "task" : "tasks");
}

/// Completes "3 of 10 contracts ". Empty for the ends that need no explanation.
std::string_view contract_cause(ContractEnd end) {
  switch (end) {
    case ContractEnd::declined: return "were declined by their winners (`capacity`)";
    case ContractEnd::unanswered: return "were not accepted within `answer_within`";
    case ContractEnd::failed: return "ended with a failed computation or transfer";
    case ContractEnd::late: return "had no result in the promised time (`slack`, `margin`, `grace`, `data_within`)";
    case ContractEnd::below_specification: return "delivered less than the promised quality (`tolerance`)";
    case ContractEnd::called_off: return "were cancelled because their task was `due`";
    case ContractEnd::fulfilled: break;
  }
  return {};
}

}  // namespace

void AuctionLedger::observe(const Event& event) {
  work_.observe(event);
  if (event.kind != EventKind::emitted) return;
  const auto not_done = [&](const auto& said) { setbacks_[{event.agent, said.task}] = {said.auction, said.reason}; };
  dispatch<AuctionOpened, BidTaken, BidRefused, TaskPutOff, TaskClosed, ContractEnded, PricesCutOff>(
      *event.record, Overload{
                         [&](const AuctionOpened& opened) {
                           auctions_.try_emplace({event.agent, opened.auction});
                         },
                         [&](const BidTaken& taken) { on_bid(event, taken.auction, taken.bidder, false); },
                         [&](const BidRefused& refused) {
                           if (refused.reason == "after the deadline" || refused.reason == "the auction is over")
                             on_bid(event, refused.auction, refused.bidder, true);
                         },
                         [&](const TaskPutOff& later) { not_done(later); },
                         [&](const TaskClosed& closed) {
                           if (!closed.done) not_done(closed);
                         },
                         [&](const ContractEnded& ended) { ends_[ended.end]++; },
                         [&](const PricesCutOff&) { cut_off_++; },
                     });
}

void AuctionLedger::on_bid(const Event& event, std::uint64_t auction, AgentId bidder, bool late) {
  const auto found = auctions_.find({event.agent, auction});
  if (found == auctions_.end() || !roster_.truthful(bidder)) return;
  Bidding& bidding = found->second;
  if (bidding.heard.size() <= index(bidder)) bidding.heard.resize(index(bidder) + 1);
  if (bidding.heard[index(bidder)]) return;
  bidding.heard[index(bidder)] = true;
  if (late) bidding.late++;
  (late ? late_ : timely_)++;
}

std::uint64_t AuctionLedger::late_bids(AgentId auctioneer, std::uint64_t auction) const {
  const auto found = auctions_.find({auctioneer, auction});
  return found == auctions_.end() ? 0 : found->second.late;
}

std::string AuctionLedger::cause_of_failure(const WorkUnit& task, const Setback& setback) const {
  const auto says = [&](std::string_view part) { return setback.reason.find(part) != std::string::npos; };
  const bool failed = task.state == WorkState::failed;
  const std::string_view retries = !failed        ? ""
                                   : says(" due") ? " before `due`"
                                                  : " and ran out of retries (`reawards`, `recalls`)";
  if (says("no bid can be considered"))
    return fmt::format("had no acceptable bid (`reserve`, `within`, `quality_least`, `criteria`){}",
                       says(" due") ? retries : "");
  if (says("no bids of")) {
    if (late_bids(task.owner, setback.auction) > 0) return fmt::format("got bids only after `bid_window`{}", retries);
    if (says(" busy"))
      return fmt::format("found no bidder with free `capacity`{}", !failed || !says("called for") ? ""
                                                                   : says(" due")
                                                                       ? retries
                                                                       : " and ran out of retries (`busy_retries`)");
    if (says("did not answer")) return fmt::format("got no answer within `bid_window`{}", retries);
    return says("reserve") ? "cost every bidder more than the `reserve`" : "had no bidder that is able to do the work";
  }
  if (says("no bid is worth")) return "had no bid that is worth its price (`must_buy`)";
  if (says("no bidder is left for it")) return "had no bidder left, because each bidder gets one task of a `lot`";
  if (says("no bidder is left after")) return "had a failed contract with every bidder";
  return fmt::format("had only failed contracts{}", retries);
}

std::string AuctionLedger::cause_of(const WorkUnit& task, Time end) const {
  if (task.state == WorkState::completed) return {};
  if (task.state == WorkState::open && lost_by_owner(task, faults(), end))
    return faults().down(task.owner, end) ? "remained with an auctioneer that is down"
                                          : "vanished when an auctioneer lost its state";
  const auto setback = setbacks_.find({task.owner, task.number});
  if (setback == setbacks_.end() || setback->second.reason.empty()) return {};
  return cause_of_failure(task, setback->second);
}

std::vector<std::string> AuctionLedger::causes(const RunEnd& end) const {
  std::vector<std::string> all;
  if (late_ > 0) all.push_back(fmt::format("{} of {} bids arrived after `bid_window`", late_, late_ + timely_));
  if (cut_off_ > 0)
    all.push_back(
        fmt::format("`bid_window` ended {} of {} auctions while prices still fell", cut_off_, auctions_.size()));
  std::map<std::string, std::uint64_t> tasks;
  for (const auto& [name, task] : work_->called())
    if (std::string cause = cause_of(task, end.at); !cause.empty()) tasks[std::move(cause)]++;
  work_->each_uncalled(end.at, [&](const WorkUnit& unit) {
    tasks[lost_by_owner(unit, faults(), end.at)
              ? "reached an auctioneer while it was down"
              : "still waited for the first call (`earliest`, or older tasks that wait for `capacity`)"] += unit.count;
  });
  for (const auto& [cause, count] : tasks) all.push_back(fmt::format("{} {}", tasks_text(count), cause));
  std::uint64_t contracts = 0;
  for (const auto& [how, count] : ends_) contracts += count;
  for (const auto& [how, count] : ends_)
    if (!contract_cause(how).empty())
      all.push_back(fmt::format("{} of {} contracts {}", count, contracts, contract_cause(how)));
  return all;
}

}  // namespace conclave

#include "observers/outcomes/auction/auction_ledger.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "core/dispatch_to.hpp"
#include "core/text/wording.hpp"
#include "words/auction/bidding_shortened.hpp"
#include "words/auction/missed.hpp"

namespace conclave {

namespace {

/// Returns a cause whose text completes "3 of 10 contracts ". The text is empty for the ends that need no explanation.
RunCause contract_cause(ContractEnd end, bool has_withdrawals) {
  switch (end) {
    case ContractEnd::declined: return {"were declined by their winners"};
    case ContractEnd::unanswered: return {"were not accepted in time"};
    case ContractEnd::failed: return {"ended with a failed computation or transfer"};
    case ContractEnd::late: return {"had no result in the promised time"};
    case ContractEnd::below_specification:
      return {"delivered less than the promised quality", RunCause::reason, {"tolerance"}};
    case ContractEnd::called_off:
      return {fmt::format("were cancelled because their task was `due`{}", has_withdrawals ? " or withdrawn" : "")};
    case ContractEnd::fulfilled: break;
  }
  return {};
}

/// Names the options of these limits, as in " (`reserve`, `within`)". They stand within a clause.
std::string options_of(std::set<BidLimit> limits) {
  constexpr std::string_view kOptions[] = {"", "reserve", "within", "due", "quality_least", "criteria", "criteria"};
  if (limits.contains(BidLimit::criteria)) limits.erase(BidLimit::ability);
  std::string text;
  for (const BidLimit limit : limits)
    text += fmt::format("{}`{}`", text.empty() ? " (" : ", ", kOptions[static_cast<std::size_t>(limit)]);
  return text.empty() ? text : text + ")";
}

}  // namespace

bool AuctionLedger::reads_record(const RecordType& kind) const {
  return work_.reads_record(kind) || ReservationWaits::reads_record(kind) || MissingRivals::reads_record(kind) ||
         is_kind_among<BiddingShortened, AuctionOpened, BidRefused, TaskPutOff, TaskClosed, ContractEnded,
                       PricesCutOff>(kind);
}

void AuctionLedger::observe(const Event& event) {
  work_.observe(event);
  if (event.kind != EventKind::emitted) return;
  waits_.observe(event);
  rivals_.observe(event);
  shortened_ = shortened_ || event.record->as<BiddingShortened>();

  const auto not_done = [&](const auto& said) {
    setbacks_[{event.agent, said.task}] = {said.setback, said.auction};
    if (said.setback.cause == TaskSetback::unknown && first_reason_.empty()) first_reason_ = said.reason;
  };
  dispatch_to(
      *event.record,
      [&](const AuctionOpened& opened) {
        auctions_[{event.agent, opened.auction}];
      },
      [&](const BidRefused& refused) {
        if (refused.reason == BidRefused::kLate || refused.reason == BidRefused::kOver)
          on_bid(event, refused.auction, refused.bidder, true);
      },
      [&](const TaskPutOff& later) {
        not_done(later);
        if (later.is_for_silent_bidders) silent_recalls_.insert({event.agent, later.task});
      },
      [&](const TaskClosed& closed) {
        if (!closed.done && !closed.withdrawn) not_done(closed);
        withdrawals_ += closed.withdrawn;
      },
      [&](const ContractEnded& ended) {
        ends_[ended.end]++;
        contracts_ended_++;
      },
      [&](const PricesCutOff&) { cut_off_++; });
}

void AuctionLedger::on_bid(const Event& event, std::uint64_t auction, AgentId bidder, bool late) {
  constexpr std::uint32_t kGrowth = 64;
  Bidding* found = auctions_.find({event.agent, auction});
  if (!found || !roster_.truthful(bidder)) return;

  Bidding& bidding = *found;
  if (bidding.heard.size() <= index(bidder)) bidding.heard.resize(std::size_t{index(bidder) / kGrowth + 1} * kGrowth);
  if (bidding.heard[index(bidder)]) return;
  bidding.heard[index(bidder)] = true;

  if (late) {
    bidding.late++;
    late_++;
  } else {
    timely_++;
  }
}

std::uint64_t AuctionLedger::late_bids(AgentId auctioneer, std::uint64_t auction) const {
  const auto found = auctions_.all().find({auctioneer, auction});
  return found == auctions_.all().end() ? 0 : found->second.late;
}

std::vector<Advisory> AuctionLedger::notes() const {
  constexpr std::size_t kTasksPerRecallMost = 100;  // fewer recalls change the share of failed tasks by less than 1%
  std::vector<Advisory> all = waits_.notes();
  for (Advisory& note : rivals_.notes()) all.push_back(std::move(note));

  const std::size_t recalled = silent_recalls_.size(), tasks = work_->called().size();
  if (recalled > 0 && recalled * kTasksPerRecallMost >= tasks)
    all.push_back({"silent_bidders",
                   fmt::format("{} of {} found all answering bidders busy, and got another call only because a bidder "
                               "was silent, so a fault can seem to help; for comparable runs, let tasks always wait "
                               "(`busy_wait`) or never (`reawards: 0`)",
                               recalled, counted(tasks, "task")),
                   {{"tasks", recalled}}});
  return all;
}

RunCause AuctionLedger::cause_of_failure(const WorkUnit& task, const Setback& setback) const {
  const std::string retries = task.state != WorkState::failed ? ""
                              : setback.due                   ? " before the deadline"
                                                              : " and ran out of retries";
  switch (setback.cause) {
    case TaskSetback::unknown: return {first_reason_.empty() ? "" : "had no result, first because: " + first_reason_};
    case TaskSetback::infeasible:
      if (setback.missed.contains(BidLimit::due))
        return {"had no acceptable bid" + options_of(setback.missed) +
                ": no idle bidder could finish in the time left"};
      return {"had no acceptable bid" + options_of(setback.missed) + (setback.due ? retries : "")};
    case TaskSetback::not_worth: return {"had no bid that is worth its price", RunCause::reason, {"must_buy"}};
    case TaskSetback::lot_too_large: return {"had no bidder left, because each bidder gets one task of a `lot`"};
    case TaskSetback::all_failed: return {"had a failed contract with every bidder"};
    case TaskSetback::contracts_failed: return {"had only failed contracts" + retries};
    case TaskSetback::link_busy:
      return {"found the auctioneer's link busy with other inputs", RunCause::reason, {"input", "bandwidth"}};
    case TaskSetback::no_bids: break;
  }

  if (late_bids(task.owner, setback.auction) > 0)
    return {"got only late bids" + retries, RunCause::symptom, {"bid_window"}};
  if (setback.busy > 0)
    return {"found no bidder with free capacity", RunCause::symptom,
            setback.due ? CauseOptions{"capacity", "due"} : CauseOptions{"busy_wait", "capacity"}};
  if (setback.silent > 0) return {"got no answer in time" + retries, RunCause::symptom, {"bid_window"}};
  if (setback.too_expensive == 0) return {"had no bidder that is able to do the work"};
  if (setback.too_expensive == setback.asked) return {"cost every bidder more than the `reserve`"};
  return {fmt::format("cost {} of {} more than the `reserve`, and the rest cannot do the work", setback.too_expensive,
                      counted(setback.asked, "bidder"))};
}

RunCause AuctionLedger::cause_of(const WorkUnit& task, Time end) const {
  if (task.state == WorkState::completed || task.state == WorkState::cancelled) return {};
  if (task.state == WorkState::open && lost_by_owner(task, faults(), end))
    return {faults().down(task.owner, end) ? "remained with an auctioneer that is down"
                                           : "vanished when an auctioneer lost its state"};

  const auto setback = setbacks_.find({task.owner, task.number});
  return setback == setbacks_.end() ? RunCause() : cause_of_failure(task, setback->second);
}

RunCauses AuctionLedger::causes(const RunEnd& end) const {
  RunCauses all;
  if (late_ > 0)
    all.push_back({fmt::format("{} of {} arrived too late", late_, counted(late_ + timely_, "bid")), RunCause::symptom,
                   shortened_ ? CauseOptions{"bid_window", "shortest_window"} : CauseOptions{"bid_window"}});
  if (cut_off_ > 0)
    all.push_back({fmt::format("{} of {} ended while prices still fell", cut_off_, counted(auctions(), "auction")),
                   RunCause::symptom,
                   {"bid_window"}});

  std::map<RunCause, std::uint64_t> tasks;
  for (const auto& [name, task] : work_->called())
    if (const RunCause cause = cause_of(task, end.at); !cause.text.empty()) tasks[cause]++;
  work_->each_uncalled(end.at, [&](const WorkUnit& unit) {
    if (lost_by_owner(unit, faults(), end.at))
      tasks[RunCause{"reached an auctioneer while it was down"}] += unit.count;
    else
      tasks[RunCause{"still waited for the first call", RunCause::symptom, {"earliest", "capacity"}}] += unit.count;
  });
  for (const auto& [cause, count] : tasks) all.push_back(cause.completing(counted(count, "task") + " "));

  for (const auto& [how, count] : ends_)
    if (const RunCause cause = contract_cause(how, withdrawals_ > 0); !cause.text.empty())
      all.push_back(cause.completing(fmt::format("{} of {} ", count, counted(contracts_ended_, "contract"))));
  return all;
}

}  // namespace conclave

#include "protocols/auction/selling/session.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/containers/prefetch.hpp"
#include "core/text/wording.hpp"
#include "words/auction/follow_up.hpp"

namespace conclave {

std::vector<TaskOffers> Session::offers() const {
  std::vector<TaskOffers> by_task(tasks.size());
  if (!tasks.empty()) by_task.front().reserve(bids.size());
  for (const auto& [bidder, bid] : bids) prefetch_bytes(bid->offers.data(), sizeof(TaskOffer));
  for (const auto& [bidder, bid] : bids)
    for (const TaskOffer& offer : bid->offers) by_task[position(offer.task)].emplace_back(bidder, offer);
  return by_task;
}

bool Session::over() const {
  return settled && std::all_of(states.begin(), states.end(), [](const TaskState& state) { return state.closed; });
}

std::string Session::why_no_bids(std::size_t asked) const {
  std::map<std::string, std::size_t> reasons;
  for (const auto& [bidder, reason] : declined) reasons[reason]++;
  if (declined.size() < asked) reasons["did not answer"] = asked - declined.size();
  std::string text;
  for (const auto& [reason, count] : reasons)
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count == asked ? "all" : std::to_string(count), reason);
  return fmt::format("no bids of {}: {}", counted(asked, "bidder"), text);
}

std::size_t Session::busy_bidders() const {
  const auto is_busy = [](const auto& each) { return each.second == kBusyReason; };
  return static_cast<std::size_t>(std::ranges::count_if(declined, is_busy));
}

bool Session::all_answered(const std::vector<AgentRange>& bidders) const {
  std::size_t asked = 0;
  for (const AgentRange group : bidders) asked += group.count;
  if (bids.size() + declined.size() + excluded.size() < field(asked)) return false;

  // The sum counts a bidder twice if it has both bid and declined.
  bool is_missing = false;
  for_each_invited(bidders, [&](AgentId bidder) { is_missing |= !bids.contains(bidder) && may_keep_room(bidder); });
  return !is_missing;
}

bool Session::holds_contract(AgentId bidder) const {
  return std::any_of(states.begin(), states.end(),
                     [&](const TaskState& state) { return state.contract && state.contract->bidder == bidder; });
}

bool Session::nothing_to_award() const {
  return settled && std::all_of(states.begin(), states.end(), [](const TaskState& state) {
           return state.closed || (state.contract && state.contract->accepted);
         });
}

std::vector<std::pair<std::size_t, AuctionContract>> Session::settle(const AuctionTerms& terms,
                                                                     const Mechanism& mechanism,
                                                                     const std::vector<std::size_t>& open) const {
  std::vector<AuctionTask> wanted;
  std::vector<std::optional<std::size_t>> places(tasks.size());  // of each task among those wanted
  for (const std::size_t at : open) {
    places[at] = wanted.size();
    wanted.push_back(tasks[at]);
  }
  std::set<AgentId> busy;
  for (const TaskState& state : states)
    if (state.contract) busy.insert(state.contract->bidder);
  std::vector<ScoredBid> left;
  std::vector<const Evaluated*> sources;
  left.reserve(evaluated.size() + wanted.size());
  sources.reserve(evaluated.size());
  for (const Evaluated& each : evaluated) {
    const std::size_t at = position(each.offer.task);
    if (!places[at] || states[at].tried.contains(each.bidder) || busy.contains(each.bidder)) continue;
    left.push_back(
        {.bidder = each.bidder, .task = *places[at], .price = each.offer.price, .score = each.score, .tie = each.tie});
    sources.push_back(&each);
  }
  add_doing_without(terms, mechanism.by_score(), wanted.size(), left);
  std::vector<std::pair<std::size_t, AuctionContract>> contracts;
  for (const Settled& settled_task : checked_settlement(terms, mechanism, wanted, left)) {
    if (left[settled_task.bid].bidder == kNobody) continue;
    AuctionContract contract;
    contract.bidder = sources[settled_task.bid]->bidder;
    contract.offer = sources[settled_task.bid]->offer;
    contract.payment = settled_task.payment;
    contracts.emplace_back(open[settled_task.task], std::move(contract));
  }
  return contracts;
}

RecordPtr Session::published(Disclosure disclosure) const {
  if (disclosure == Disclosure::none) return nullptr;
  AuctionResults all;
  all.auction = number;
  for (std::size_t at = 0; at < tasks.size(); at++) {
    PublishedTask& task = all.tasks.emplace_back();
    task.task = tasks[at].number;
    if (!states[at].contract) continue;
    task.winner = states[at].contract->bidder;
    task.payment = states[at].contract->payment;
  }
  if (disclosure == Disclosure::bids)
    for (const Evaluated& each : evaluated) all.tasks[position(each.offer.task)].prices.push_back(each.offer.price);
  for (PublishedTask& task : all.tasks) std::sort(task.prices.begin(), task.prices.end());
  return share(std::move(all));
}

bool Session::has_untried_bid(std::size_t at) const {
  return std::any_of(evaluated.begin(), evaluated.end(), [&](const Evaluated& each) {
    return each.offer.task == tasks[at].number && !states[at].tried.contains(each.bidder);
  });
}

const Evaluated& Session::evaluation(AgentId bidder, std::uint64_t task) const {
  return *std::find_if(evaluated.begin(), evaluated.end(),
                       [&](const Evaluated& each) { return each.bidder == bidder && each.offer.task == task; });
}

}  // namespace conclave

#include "observers/checkers/auction/open_auctions.hpp"

#include <algorithm>
#include <memory>

namespace conclave {

OpenAuction::OpenAuction(const Event& call, ScoredBids bids)
    : Auction{.opened_in = call, .opened = std::static_pointer_cast<const AuctionOpened>(call.record)},
      bids_(std::move(bids)) {}

void OpenAuction::note_setback(std::uint64_t number, const TaskSetback& setback) {
  if (setback.cause == TaskSetback::link_busy || (setback.due && setback.cause != TaskSetback::not_worth))
    prevented_.insert(number);
}

bool OpenAuction::declined(std::uint64_t number) const {
  const auto could_win = [number](const ScoredBids::Row& bid) { return bid.task == number && bid.is_feasible(); };
  return !opened->terms.must_buy && !awarded.contains(number) && !prevented_.contains(number) &&
         std::ranges::any_of(bids_.rows(), could_win);
}

std::vector<EventPlace> OpenAuction::shown_by(std::uint64_t number, std::initializer_list<AgentId> bidders) const {
  std::vector<EventPlace> places{opened_in};
  for (const ScoredBids::Row& bid : bids_.rows())
    if (bid.task == number && std::ranges::find(bidders, bid.bidder) != bidders.end()) places.push_back(bid.scored_in);
  if (const auto awards = awarded.find(number); awards != awarded.end()) places.push_back(awards->second.front().said);
  return places;
}

AuctionBook::Auction OpenAuction::for_replay() const {
  AuctionBook::Auction auction{.opened_in = opened_in, .opened = opened};
  for (const ScoredBids::Row& bid : bids_.rows())
    if (bid.is_feasible()) auction.scored[bid.task].push_back(std::make_shared<const BidScored>(bids_.record(bid)));
  return auction;
}

std::optional<AuctionName> OpenAuctions::observe(const Event& event) {
  if (auctioneers_ == Auctioneers::truthful && !roster_.truthful(event.agent)) return std::nullopt;
  log_.observe(event);
  if (const auto* opened = event.record->as<AuctionOpened>()) {
    const AuctionName name{event.agent, opened->auction};
    auctions_.try_emplace(name, event, log_->follow(name, auctioneers_));
  } else if (const auto* award = event.record->as<TaskAwarded>()) {
    if (const auto auction = auctions_.find({event.agent, award->auction}); auction != auctions_.end())
      auction->second.awarded[award->task].push_back(
          {event, std::static_pointer_cast<const TaskAwarded>(event.record)});
  }

  const auto note_setback = [&](const auto& end) {
    if (const auto auction = auctions_.find({event.agent, end.auction}); auction != auctions_.end())
      auction->second.note_setback(end.task, end.setback);
  };
  if (const auto* closed = event.record->as<TaskClosed>()) note_setback(*closed);
  if (const auto* put_off = event.record->as<TaskPutOff>()) note_setback(*put_off);

  return ends_.observe(event);
}

void OpenAuctions::forget(const AuctionName& name) {
  auctions_.erase(name);
  ends_.forget(name);
  forgotten_[name.first].insert(name.second);
}

bool OpenAuctions::is_forgotten(const AuctionName& name) const {
  const auto numbers = forgotten_.find(name.first);
  return numbers != forgotten_.end() && numbers->second.contains(name.second) && !auctions_.contains(name);
}

const OpenAuction* OpenAuctions::find(const AuctionName& name) const {
  const auto found = auctions_.find(name);
  return found == auctions_.end() ? nullptr : &found->second;
}

}  // namespace conclave

#include "protocols/auction/bidding/strategy_driver.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/user_error.hpp"
#include "words/auction/amounts.hpp"

namespace conclave {

std::optional<Millionths> StrategyDriver::price(const std::shared_ptr<const CallForBids>& call, bool published,
                                                const BidRequest& request, Random& random) {
  for (; !expiry_.empty() && expiry_.front().first < request.now; expiry_.pop_front())
    pending_.erase(expiry_.front().second);

  const std::optional<Millionths> asked = strategy_->price(call->terms, request, random);
  if (!asked) return std::nullopt;
  const Millionths most = std::max(kMillionthsMax, request.task.reserve);
  if (*asked > most || *asked < -most)
    throw UserError(fmt::format("a bidding strategy asked for {} for task {}; expected at most {} in either direction",
                                units(*asked), request.task.number, units(most)));

  if (!strategy_->learns()) return asked;
  const Key auction{request.auctioneer, request.auction};
  const auto [entry, first] = pending_.try_emplace(auction, Pending{call, published, {}});
  if (first) expiry_.emplace_back(call->valid_until, auction);
  BidResult& bid = entry->second.bids.emplace_back();
  bid.request = request;
  bid.price = *asked;
  return asked;
}

std::optional<StrategyDriver::Pending> StrategyDriver::take(const Key& auction, bool published) {
  const auto found = pending_.find(auction);
  if (found == pending_.end() || found->second.published != published) return std::nullopt;
  return std::move(pending_.extract(found).mapped());
}

void StrategyDriver::on_award(AgentId self, AgentId auctioneer, const Award& award) {
  std::optional<Pending> pending = take({auctioneer, award.auction}, false);
  if (!pending) return;

  for (BidResult& bid : pending->bids) {
    if (bid.request.task.number == award.task) {
      bid.won = true;
      bid.winner = self;
      bid.payment = award.payment;
    }
    strategy_->learn(pending->call->terms, bid);
  }
}

void StrategyDriver::on_rejected(AgentId auctioneer, std::uint64_t auction) {
  if (const std::optional<Pending> pending = take({auctioneer, auction}, false))
    for (const BidResult& bid : pending->bids) strategy_->learn(pending->call->terms, bid);
}

void StrategyDriver::on_results(AgentId self, AgentId auctioneer, const AuctionResults& results) {
  std::optional<Pending> pending = take({auctioneer, results.auction}, true);
  if (!pending) return;

  for (BidResult& bid : pending->bids) {
    const std::uint64_t at = bid.request.task.number - pending->call->tasks.front().number;
    if (at >= results.tasks.size()) continue;
    const PublishedTask& task = results.tasks[at];

    bid.won = task.winner == self;
    bid.winner = task.winner;
    if (task.winner != kNobody) bid.payment = task.payment;
    bid.rival_prices = task.prices;
    if (const auto own = std::find(bid.rival_prices.begin(), bid.rival_prices.end(), bid.price);
        own != bid.rival_prices.end())
      bid.rival_prices.erase(own);
    strategy_->learn(pending->call->terms, bid);
  }
}

}  // namespace conclave

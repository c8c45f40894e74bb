// Bidding strategies: the price that a bidder asks for a task. Each bidder has its own instance, which may keep state
// and is told the result of its bids. A strategy is one file:
//
//   class Markup final : public BiddingStrategy {
//    public:
//     std::optional<Millionths> price(const AuctionTerms&, const BidRequest& request, Random&) override {
//       return request.cost + request.cost / 10;
//     }
//   };
//   const bool registered = StrategyCatalog::add<Markup>({.name = "markup", .family = "auction", .summary = "..."});
//
// A strategy with options has a nested `Options` and the constructor (const Options&, const Deployment&).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/random.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

/// One task of a call for bids, and the bidder's private knowledge about it.
struct BidRequest {
  AgentId auctioneer = kNobody;
  std::uint64_t auction = 0;
  AuctionTask task;
  /// The bidder's true cost for the task.
  Millionths cost = 0;
  /// The quality that the bidder will offer.
  Millionths quality = 0;
  /// The sampled cost. It equals `cost`, unless the bidder chooses its quality: then it is the cost per unit of
  /// quality.
  Millionths drawn_cost = 0;
  /// `drawn_cost` was sampled between `cost_least` and `cost_most`.
  Millionths cost_least = 0;
  Millionths cost_most = 0;
  /// The number of other bidders in the bidder's group.
  std::uint32_t rivals = 0;
  /// The duration that the bidder will promise.
  Duration duration{};
  Time now;
  static void fields(auto& self, auto& field) {
    field("auctioneer", self.auctioneer);
    field("auction", self.auction);
    field("task", self.task);
    field("cost", self.cost);
    field("quality", self.quality);
    field("drawn_cost", self.drawn_cost);
    field("cost_least", self.cost_least);
    field("cost_most", self.cost_most);
    field("rivals", self.rivals);
    field("duration", self.duration);
    field("now", self.now);
  }
};

/// The result of one bid. The mechanism's `publish` option determines which members are set.
struct BidResult {
  BidRequest request;
  /// The price that the strategy asked.
  Millionths price = 0;
  bool won = false;
  /// The winner is known to itself, and to all bidders with `publish: winner` or `bids`.
  AgentId winner = kNobody;
  /// The payment that the winner is promised. It is set only if `winner` is.
  std::optional<Millionths> payment;
  /// The prices of the other considered bids in ascending order. They are known only with `publish: bids`.
  std::vector<Millionths> rival_prices;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("price", self.price);
    field("won", self.won);
    field("winner", self.winner);
    field("payment", self.payment);
    field("rival_prices", self.rival_prices);
  }
};

class BiddingStrategy {
 public:
  virtual ~BiddingStrategy() = default;
  /// Returns the price to ask, or nothing to skip the task. The auctioneer does not consider a price that is negative
  /// or above the reserve. In a mechanism with rounds only the choice of tasks counts, because the bidder undercuts
  /// down to its cost.
  virtual std::optional<Millionths> price(const AuctionTerms& terms, const BidRequest& request, Random& random) = 0;
  /// Called at most once for each price, and not at all if the message with the result is lost.
  virtual void learn(const AuctionTerms&, const BidResult&) {}
  /// If it is false, learn() is never called, and the bidder need not remember its bids.
  virtual bool learns() const { return true; }
};

struct StrategyKind {
  static constexpr std::string_view kName = "strategy";
  using Product = BiddingStrategy;
  using Context = Deployment;
};
using StrategyCatalog = Catalog<StrategyKind>;
extern template class Catalog<StrategyKind>;

}  // namespace conclave

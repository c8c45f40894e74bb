// Connects a bidder to its strategy: asks it for prices, remembers them, and reports their results.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "words/auction/bidding_strategy.hpp"
#include "words/auction/follow_up.hpp"
#include "words/auction/messages.hpp"

namespace conclave {

class StrategyDriver {
 public:
  explicit StrategyDriver(std::unique_ptr<BiddingStrategy> strategy) : strategy_(std::move(strategy)) {}

  /// `published` is true if the mechanism publishes results. Throws UserError if the price is out of range.
  std::optional<Millionths> price(const std::shared_ptr<const CallForBids>& call, bool published,
                                  const BidRequest& request, Random& random);

  void on_award(AgentId self, AgentId auctioneer, const Award& award);
  void on_rejected(AgentId auctioneer, std::uint64_t auction);
  void on_results(AgentId self, AgentId auctioneer, const AuctionResults& results);

  /// Begins to load the memory that price() will read.
  [[gnu::always_inline]] void prefetch_for_price() const { prefetch_bytes(strategy_.get()); }

 private:
  using Key = std::pair<AgentId, std::uint64_t>;
  /// The bids of one auction whose result is not known yet.
  struct Pending {
    std::shared_ptr<const CallForBids> call;
    bool published = false;
    std::vector<BidResult> bids;
  };

  /// Removes the auction if it is pending and its result is expected from that source.
  std::optional<Pending> take(const Key& auction, bool published);

  std::unique_ptr<BiddingStrategy> strategy_;
  std::map<Key, Pending> pending_;
  std::deque<std::pair<Time, Key>> expiry_;  ///< when each offer expires, in the order of the calls
};

}  // namespace conclave

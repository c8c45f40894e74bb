// The auctions in which a bidder has signed a bid. A second bid under the same name would be evidence against it, so
// none may be forgotten. Runs of numbers are stored as ranges. Beyond kRangesMax ranges of one auctioneer, the oldest
// are joined once their deadlines have passed, which adds only auctions that no longer take bids.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class SignedAuctions {
 public:
  static constexpr std::size_t kRangesMax = 256;

  bool contains(AgentId auctioneer, std::uint64_t auction) const {
    const auto known = std::ranges::lower_bound(known_, auctioneer, {}, &Known::auctioneer);
    if (known == known_.end() || known->auctioneer != auctioneer || auction > known->highest) return false;
    const std::vector<Range>& all = known->ranges;
    return std::ranges::lower_bound(all.begin(), all.end() - 1, auction, {}, &Range::last)->first <= auction;
  }

  void add(AgentId auctioneer, std::uint64_t auction, Time deadline, Time now) {
    auto known = std::ranges::lower_bound(known_, auctioneer, {}, &Known::auctioneer);
    if (known == known_.end() || known->auctioneer != auctioneer)
      known = known_.insert(known, {auctioneer, auction, {{auction, auction, deadline}}});

    // The usual case is the auction that follows the latest one.
    if (auction > known->highest && auction - 1 == known->highest) {
      known->highest = auction;
      return;
    }

    std::vector<Range>& all = known->ranges;
    all.back().last = known->highest;
    known->highest = std::max(known->highest, auction);

    const auto next = std::ranges::lower_bound(all, auction, {}, &Range::last);
    if (next != all.end() && next->first <= auction) return;
    if (next != all.begin() && std::prev(next)->last + 1 == auction) {
      std::prev(next)->last = auction;
      return;
    }
    all.insert(next, {auction, auction, deadline});

    std::size_t joined = 0;
    while (all.size() - joined > kRangesMax && all[joined + 1].first_deadline <= now) joined++;
    all[joined].first = all.front().first;
    all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(joined));
  }

  /// Begins to load the record of the first auctioneer, which is usually the only one.
  [[gnu::always_inline]] void prefetch_first() const { prefetch_bytes(known_.data(), sizeof(Known)); }

 private:
  struct Range {
    std::uint64_t first;
    std::uint64_t last;
    Time first_deadline;
  };
  struct Known {
    AgentId auctioneer;
    std::uint64_t highest;  ///< The end of the last range, whose own member may be out of date.
    /// The ranges ascend, and there is at least one.
    std::vector<Range> ranges;
  };
  std::vector<Known> known_;  ///< The auctioneers ascend.
};

}  // namespace conclave

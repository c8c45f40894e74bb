// The auctions in which a bidder has signed a bid. A second bid under the same name would be evidence against it, so
// none may be forgotten. Runs of numbers are stored as ranges. Beyond kRangesMax ranges of one auctioneer, the oldest
// are joined once their deadlines have passed, which adds only auctions that no longer take bids.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class SignedAuctions {
 public:
  static constexpr std::size_t kRangesMax = 256;

  bool contains(AgentId auctioneer, std::uint64_t auction) const {
    const auto known = ranges_.find(auctioneer);
    if (known == ranges_.end()) return false;
    const auto range = std::ranges::lower_bound(known->second, auction, {}, &Range::last);
    return range != known->second.end() && range->first <= auction;
  }

  void add(AgentId auctioneer, std::uint64_t auction, Time deadline, Time now) {
    std::vector<Range>& all = ranges_[auctioneer];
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

 private:
  struct Range {
    std::uint64_t first;
    std::uint64_t last;
    Time first_deadline;
  };
  std::map<AgentId, std::vector<Range>> ranges_;  ///< ascending
};

}  // namespace conclave

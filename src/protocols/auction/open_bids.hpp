// The auctions in which a bidder's offers still stand, by name and by its own number for them. Offers stand long after
// the award, so there are hundreds. Nearly every access is to the newest or the oldest, which touches no other entry.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "words/auction/messages.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

/// An auction that a bidder takes part in.
struct OpenBid {
  AgentId auctioneer = kNobody;
  std::uint32_t round = 0;  ///< that it has bid in last: who signs two bids for one round contradicts itself
  std::uint64_t auction = 0;
  std::uint64_t number = 0;  ///< its own, for timers
  std::shared_ptr<const CallForBids> call;
  std::shared_ptr<const Mechanism> mechanism;
  std::vector<TaskOffer> offers;  ///< as bid
  std::vector<Millionths> costs;  ///< of the same tasks, if bidding is in rounds
  /// Until it has bid, for each task of the call; nothing if it is too busy for it.
  std::vector<std::optional<Duration>> promised;
  std::optional<Time> quoted_at;  ///< when the last price quote arrived
  Duration round_time{};          ///< the longest time between two price quotes
};

class OpenBids {
 public:
  /// Requires a new name, and a number above all earlier ones. The reference lasts until the entry is erased.
  OpenBid& add(OpenBid bid) {
    if (by_number_.empty()) first_number_ = bid.number;
    newest_auctioneer_ = bid.auctioneer;
    newest_ = {bid.auction, bid.number};
    Index& index = by_auctioneer_[bid.auctioneer];
    index.insert(position(index, bid.auction), {bid.auction, bid.number});
    by_number_.resize(bid.number - first_number_);
    return *by_number_.emplace_back(std::make_unique<OpenBid>(std::move(bid)));
  }

  /// Null if there is none, like the next.
  OpenBid* find(std::uint64_t number) {
    return number - first_number_ < by_number_.size() ? by_number_[number - first_number_].get() : nullptr;
  }
  OpenBid* find(AgentId auctioneer, std::uint64_t auction) {
    const std::optional<std::uint64_t> number = number_of(auctioneer, auction);
    return number ? find(*number) : nullptr;
  }
  std::optional<std::uint64_t> number_of(AgentId auctioneer, std::uint64_t auction) {
    if (auctioneer == newest_auctioneer_ && auction == newest_.auction) return newest_.number;
    const auto index = by_auctioneer_.find(auctioneer);
    if (index == by_auctioneer_.end()) return std::nullopt;
    const auto entry = position(index->second, auction);
    return entry != index->second.end() && entry->auction == auction ? std::optional(entry->number) : std::nullopt;
  }

  void erase(const OpenBid& bid) {
    if (bid.number == newest_.number) newest_auctioneer_.reset();
    const auto index = by_auctioneer_.find(bid.auctioneer);
    index->second.erase(position(index->second, bid.auction));
    if (index->second.empty()) by_auctioneer_.erase(index);
    by_number_[bid.number - first_number_].reset();
    for (; !by_number_.empty() && !by_number_.front(); first_number_++) by_number_.pop_front();
  }

 private:
  struct Entry {
    std::uint64_t auction;
    std::uint64_t number;
  };
  using Index = std::deque<Entry>;  ///< ascending auctions

  /// Of the first entry that is not below `auction`.
  static Index::iterator position(Index& index, std::uint64_t auction) {
    constexpr std::ptrdiff_t kNewest = 4;
    if (index.empty() || index.back().auction < auction) return index.end();
    const auto newest = index.end() - std::min(kNewest, std::ssize(index));
    if (newest->auction > auction && index.front().auction >= auction) return index.begin();
    return std::ranges::lower_bound(newest->auction <= auction ? newest : index.begin(), index.end(), auction, {},
                                    &Entry::auction);
  }

  std::optional<AgentId> newest_auctioneer_;  ///< of the entry that was added last, until that is erased
  Entry newest_{};
  std::map<AgentId, Index> by_auctioneer_;
  std::deque<std::unique_ptr<OpenBid>> by_number_;  ///< null for the numbers of jobs and of erased entries
  std::uint64_t first_number_ = 0;
};

}  // namespace conclave

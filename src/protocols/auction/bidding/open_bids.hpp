// The auctions in which a bidder's offers still stand, by name and by its own number for them. Offers stand long after
// the award, so there are hundreds, and one is read again only if it wins. Thousands of bidders take steps in turn, so
// every pointer that a step follows misses the cache. A sealed offer for one task is therefore packed into an array,
// and gets an entry in the index of names only when an older offer is looked up.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/containers/prefetch.hpp"
#include "words/auction/messages.hpp"

namespace conclave {

/// An auction that a bidder takes part in.
struct OpenBid {
  AgentId auctioneer = kNobody;
  /// The last round in which the bidder has bid. Signing two bids for one round would be equivocation.
  std::uint32_t round = 0;
  /// The bidder's own number for the auction, which identifies its timer.
  std::uint64_t number = 0;
  std::shared_ptr<const CallForBids> call;
  bool in_rounds = false;
  bool published = false;         ///< The mechanism publishes the results.
  std::vector<TaskOffer> offers;  ///< Once a sealed bid is sent, only their tasks, qualities and durations are valid.
  /// The bidder's cost for each of `offers`. It is filled only if bidding is in rounds.
  std::vector<Millionths> costs;
  /// The promised duration for each task of the call, until the bidder has bid. It is absent if the bidder is too busy.
  std::vector<std::optional<Duration>> promised;
  /// When the last price quote arrived.
  std::optional<Time> quoted_at;
  Duration round_time{};  ///< the longest time between two price quotes
};

class OpenBids {
 public:
  /// Requires a new name, and a number above all earlier ones. A sealed bid that has offers must have been signed.
  void add(OpenBid&& bid) {
    CONCLAVE_ASSERT(bid.number > newest_number_);
    newest_name_ = {bid.auctioneer, bid.call->auction};
    newest_number_ = bid.number;
    earliest_lapse_ = std::min(earliest_lapse_, bid.call->valid_until);
    if (additions_until_search_ > 0) additions_until_search_--;
    Entry& entry = entries_.emplace_back(Entry{.number = bid.number, .name = newest_name_});

    if (!bid.in_rounds && bid.offers.size() == 1 && bid.call->tasks.size() == 1) {
      entry.call = std::move(bid.call);
      entry.duration = bid.offers.front().duration;
      entry.quality = bid.offers.front().quality.value_or(0);
      return;
    }

    const bool is_new = numbers_.emplace(entry.name, entry.number).second;
    CONCLAVE_ASSERT(is_new);
    entry.unpacked = std::make_unique<OpenBid>(std::move(bid));
  }

  /// Begins to load the memory that add() will write.
  [[gnu::always_inline]] void prefetch_addition() const {
    prefetch_bytes(entries_.data() + entries_.size(), sizeof(Entry));
  }

  /// True for every open auction in which the bidder has signed no bid, and for some of the others.
  bool is_indexed(AgentId auctioneer, std::uint64_t auction) const { return numbers_.contains({auctioneer, auction}); }

  /// Both overloads return null if there is no such auction. The pointer is valid until the entry is erased.
  OpenBid* find(std::uint64_t number) {
    Entry* entry = entry_of(number);
    if (entry && !entry->unpacked) unpack(*entry);
    return entry ? entry->unpacked.get() : nullptr;
  }
  OpenBid* find(AgentId auctioneer, std::uint64_t auction) { return find(number_of(auctioneer, auction)); }

  /// If the auction has no entry, the result is 0 or the number of an erased one.
  std::uint64_t number_of(AgentId auctioneer, std::uint64_t auction) {
    constexpr std::ptrdiff_t kSearchedMost = 16;
    const Name name{auctioneer, auction};
    if (name == newest_name_) return newest_number_;

    const auto older = entries_.rbegin() + std::min(kSearchedMost, std::ssize(entries_));
    if (const auto recent = std::ranges::find(entries_.rbegin(), older, name, &Entry::name); recent != older)
      return recent->number;

    for (auto entry = older; entry != entries_.rend() && entry->number > indexed_until_; ++entry)
      if (!entry->is_erased()) numbers_.emplace(entry->name, entry->number);
    if (older != entries_.rend()) indexed_until_ = std::max(indexed_until_, older->number);

    const auto found = numbers_.find(name);
    return found == numbers_.end() ? 0 : found->second;
  }

  /// Returns the numbers of the offers that have lapsed, for the caller to erase. A search reads all entries, so the
  /// result is empty until their number has grown by half since the last one.
  std::vector<std::uint64_t> search_lapsed(Time now) {
    std::vector<std::uint64_t> lapsed;
    if (now <= earliest_lapse_ || additions_until_search_ > 0) return lapsed;

    earliest_lapse_ = kNever;
    for (const Entry& entry : entries_) {
      if (entry.is_erased()) continue;
      const Time lapse = (entry.call ? entry.call : entry.unpacked->call)->valid_until;
      if (lapse < now) {
        lapsed.push_back(entry.number);
      } else {
        earliest_lapse_ = std::min(earliest_lapse_, lapse);
      }
    }

    additions_until_search_ = (entries_.size() - erased_ - lapsed.size()) / 2;
    return lapsed;
  }

  /// Has no effect if there is no such entry.
  void erase(std::uint64_t number) {
    Entry* entry = entry_of(number);
    if (!entry) return;

    numbers_.erase(entry->name);
    *entry = {.number = number, .name = entry->name};
    while (oldest_ < entries_.size() && entries_[oldest_].is_erased()) oldest_++;

    if (2 * ++erased_ <= entries_.size()) return;
    const std::size_t removed = std::erase_if(entries_, [](const Entry& each) { return each.is_erased(); });
    CONCLAVE_ASSERT(removed == erased_ && numbers_.size() <= entries_.size());
    oldest_ = erased_ = 0;
  }

 private:
  using Name = std::pair<AgentId, std::uint64_t>;
  struct Entry {
    std::uint64_t number = 0;
    Name name;
    /// `call`, `duration` and `quality` describe a packed offer.
    std::shared_ptr<const CallForBids> call{};
    Duration duration{};
    Millionths quality = 0;
    std::unique_ptr<OpenBid> unpacked{};

    bool is_erased() const { return !call && !unpacked; }
  };

  Entry* entry_of(std::uint64_t number) {
    auto entry = entries_.begin() + static_cast<std::ptrdiff_t>(oldest_);
    if (entry == entries_.end()) return nullptr;
    if (entry->number != number) entry = std::ranges::lower_bound(entry, entries_.end(), number, {}, &Entry::number);
    return entry != entries_.end() && entry->number == number && !entry->is_erased() ? &*entry : nullptr;
  }

  static void unpack(Entry& entry) {
    entry.unpacked = std::make_unique<OpenBid>();
    OpenBid& bid = *entry.unpacked;
    bid.auctioneer = entry.name.first;
    bid.number = entry.number;
    bid.call = std::move(entry.call);

    TaskOffer& offer = bid.offers.emplace_back();
    offer.task = bid.call->tasks.front().number;
    offer.quality = entry.quality;
    offer.duration = entry.duration;
  }

  Name newest_name_{kNobody, 0};
  std::uint64_t newest_number_ = 0;
  Time earliest_lapse_ = kNever;  ///< No offer lapses before this time.
  std::size_t additions_until_search_ = 0;
  std::vector<Entry> entries_;  ///< The numbers ascend, and at most half of the entries are erased.
  std::map<Name, std::uint64_t> numbers_;
  std::uint64_t indexed_until_ = 0;  ///< All entries up to this number are in `numbers_`.
  std::size_t oldest_ = 0;           ///< The position of the first entry that is not erased.
  std::size_t erased_ = 0;
};

}  // namespace conclave

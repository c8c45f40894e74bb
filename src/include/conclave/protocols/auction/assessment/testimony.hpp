// What bidders have signed, held against what else they have signed. Two bids for one auction contradict each other,
// and so do two bids, to whatever auctioneers, that say different speeds of one bidder. The two records are the
// evidence: whoever has the public keys can verify it (words/consensus/evidence.hpp).
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "core/crypto.hpp"
#include "core/outbox.hpp"
#include "words/auction/messages.hpp"

namespace conclave {

/// A bid as it is shown to other auctioneers.
std::shared_ptr<const BidShown> testimony_of(const BidPtr& bid);

class Testimony {
 public:
  /// A bid that counts, its signature good. The last one of each bidder is kept.
  void hear(AgentId bidder, const BidPtr& bid, Outbox& out);
  /// Holds another bid that it has signed, to whatever auctioneer, against what it has said here of its speed.
  void compare_speeds(AgentId bidder, const BidPtr& bid, Outbox& out);
  /// Two bids that it has signed: accuses it, once, if they contradict each other.
  void compare(AgentId bidder, const BidPtr& first, const BidPtr& second, Outbox& out);
  /// Keeps a bid for compare_late(), because its auction may be forgotten at once. Only a few of each bidder are kept.
  void remember(AgentId bidder, const BidPtr& bid);
  /// Compares a bid that came too late to count with the remembered one for its auction and round, or else remembers
  /// it. Signatures are verified only if the two differ, so an honest late bid costs no simulated time.
  void compare_late(AgentId bidder, const BidPtr& bid, Crypto& crypto, Outbox& out);
  /// Begins to load the memory that remember() will use, in the levels of Prefetchable.
  void prefetch_for_bid(int level, AgentId bidder) const;

 private:
  /// The latest bids of one bidder. Each has a copy of its auction and round, because its record has left the cache.
  class RecentBids {
   public:
    /// Returns null if there is no bid for the same auction and round.
    BidPtr* find(const Bid& bid);
    /// Replaces that bid if there is one, and otherwise the oldest.
    void put(const BidPtr& bid);
    /// The bid that a new one replaces, or null.
    const Bid* oldest() const { return entries_[oldest_].bid.get(); }

   private:
    static constexpr std::uint32_t kBidsMax = 4;  // The manual states this number.
    struct Entry {
      std::uint64_t auction = 0;
      std::uint32_t round = 0;
      BidPtr bid;
    };

    std::uint32_t oldest_ = 0;
    std::array<Entry, kBidsMax> entries_;
  };

  /// Consecutive bidders share a node of the map, so that a search follows few pointers.
  static constexpr std::uint32_t kPageBidders = 16;
  using Page = std::array<RecentBids, kPageBidders>;

  RecentBids& remembered_of(AgentId bidder);
  template <class Statement>
  void judge(AgentId bidder, const Statement& first, const Statement& second, Outbox& out);

  std::map<AgentId, BidPtr> heard_;
  std::map<std::uint32_t, Page> remembered_;
  std::set<AgentId> accused_;
};

}  // namespace conclave

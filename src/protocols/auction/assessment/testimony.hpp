// What bidders have signed, held against what else they have signed. Two bids for one auction contradict each other,
// and so do two bids, to whatever auctioneers, that say different speeds of one bidder. The two records are the
// evidence: whoever has the public keys can verify it (words/consensus/evidence.hpp).
#pragma once

#include <map>
#include <set>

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

 private:
  template <class Statement>
  void judge(AgentId bidder, const Statement& first, const Statement& second, Outbox& out);

  std::map<AgentId, BidPtr> heard_;
  std::set<AgentId> accused_;
};

}  // namespace conclave

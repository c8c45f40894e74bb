// Finds the auctions that were dearer only because of old records. An auctioneer awards no task just to try a bidder,
// so the record of one that does not win is never corrected, even if a lost message or a late start has caused it.
//
// The bids of an auction are scored again as if all bidders had the same record. The auction counts if a cheaper bid
// then comes first, and if its bidder is honest and has had no award for a while.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "observers/ledgers/auction/scored_bids.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class OldRecords {
 public:
  /// Borrows the roster.
  explicit OldRecords(const RunFacts& facts) : roster_(facts.roster), scored_(facts) {}

  bool reads_record(const RecordType& kind) const;
  /// Requires an emitted event.
  void observe(const Event& event);

  std::vector<Advisory> notes() const;

 private:
  using Name = ScoredBidReader::Name;

  /// The awards of one auctioneer.
  struct Awards {
    std::uint64_t count = 0;
    std::map<AgentId, std::uint64_t> latest;  ///< The value of `count` after each bidder's latest award.
  };
  /// The first awards of the auctions of one group. Amounts are sums of the bids' prices.
  struct Tally {
    std::uint64_t auctions = 0;
    std::uint64_t dearer_auctions = 0;
    double prices = 0;
    double extra_cost = 0;
  };

  void on_awarded(AgentId auctioneer, const TaskAwarded& award);
  void count_auction(const Name& name, const AuctionTerms& terms, AgentId winner);
  bool has_old_record(const Awards& awards, AgentId bidder) const;
  void forget(const Name& name);

  const Roster& roster_;
  ScoredBidReader scored_;
  std::map<Name, std::shared_ptr<const AuctionOpened>> calls_;  ///< The auctions that have had no award yet.
  std::map<AgentId, Awards> awards_;
  std::map<AgentId, Tally> tallies_;  ///< The key is the first agent of a group.
};

}  // namespace conclave

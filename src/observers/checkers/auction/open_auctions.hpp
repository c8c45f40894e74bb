// The auctions that a checker has yet to judge. Their scored bids are rows of the ScoredBidLog, so a checker holds no
// records of them, as it would with an AuctionBook.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "observers/checkers/auction/auction_ends.hpp"
#include "observers/checkers/auction_book.hpp"
#include "observers/ledgers/auction/scored_bids.hpp"
#include "observers/ledgers/number_set.hpp"

namespace conclave {

/// An auction's call, scored bids and awards. It hides the members of its base that concern records of scores.
class OpenAuction : private AuctionBook::Auction {
 public:
  /// Requires the event of an `AuctionOpened`.
  OpenAuction(const Event& call, ScoredBids bids);

  using Auction::awarded;
  using Auction::opened;
  using Auction::opened_in;
  using Auction::shown;
  using Auction::task;

  const ScoredBids& bids() const { return bids_; }
  /// The auction has ended for this task, for the reason that its auctioneer states.
  void note_setback(std::uint64_t number, const TaskSetback& setback);
  /// Returns true if the task had a feasible bid, and the buyer has chosen not to buy.
  bool declined(std::uint64_t number) const;
  /// Returns the call, the scores of these bidders for the task, and its first award. It reads all bids of the auction.
  std::vector<EventPlace> shown_by(std::uint64_t number, std::initializer_list<AgentId> bidders) const;
  /// Returns the call and new records of the feasible bids, which is all that an AuctionReplay reads.
  AuctionBook::Auction for_replay() const;

 private:
  ScoredBids bids_;
  std::set<std::uint64_t> prevented_;  ///< The tasks for which a busy link or their `due` allowed no award.
};

class OpenAuctions {
 public:
  /// It ignores the events of other auctioneers than these. Borrows what `facts` refers to.
  OpenAuctions(const RunFacts& facts, Auctioneers auctioneers)
      : roster_(facts.roster), auctioneers_(auctioneers), log_(facts) {}

  bool reads_record(const RecordType& kind) const {
    return is_kind_among<AuctionOpened, TaskAwarded>(kind) || AuctionEnds::reads_record(kind) ||
           log_.reads_record(kind);
  }
  /// Returns the auction whose last task this event has closed or put off. Requires an emitted event.
  std::optional<AuctionName> observe(const Event& event);

  void forget(const AuctionName& name);
  bool is_forgotten(const AuctionName& name) const;

  /// Returns the auctions that are not forgotten.
  const std::map<AuctionName, OpenAuction>& all() const { return auctions_; }
  /// Returns null if the auction was never opened, or is forgotten.
  const OpenAuction* find(const AuctionName& name) const;

 private:
  const Roster& roster_;
  const Auctioneers auctioneers_;
  WorkView<ScoredBidLog> log_;
  AuctionEnds ends_;
  std::map<AuctionName, OpenAuction> auctions_;
  std::map<AgentId, NumberSet> forgotten_;  ///< The numbers of each auctioneer's forgotten auctions.
};

/// Keeps the violation of the auction with the lowest name, in whichever order the auctions are judged.
class AuctionViolation {
 public:
  explicit operator bool() const { return static_cast<bool>(first_); }

  /// Later calls are about this auction.
  void judging(const AuctionName& name) { judged_ = name; }
  /// True if no further violation of that auction would be kept.
  bool is_final() const { return first_ && violated_ <= judged_; }
  void note(std::string text, Subject subject) {
    if (is_final()) return;
    violated_ = judged_;
    first_ = {};
    first_.note(std::move(text), std::move(subject));
  }
  Verdict verdict(std::uint64_t judged) const { return first_.verdict(judged); }

 private:
  Violation first_;
  AuctionName judged_, violated_;
};

/// Erases the entries of one auction. Requires keys that begin with the auctioneer and the auction, and `least` as the
/// least of them.
template <class Map>
void erase_auction(Map& entries, const typename Map::key_type& least) {
  for (auto at = entries.lower_bound(least); at != entries.end(); at = entries.erase(at))
    if (std::get<0>(at->first) != std::get<0>(least) || std::get<1>(at->first) != std::get<1>(least)) break;
}

}  // namespace conclave

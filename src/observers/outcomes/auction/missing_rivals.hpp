// Finds the auctions that had fewer bids than the strategy `equilibrium` assumes. It takes all other bidders of its
// group as rivals. If some are busy, down or unheard, its prices are below the equilibrium, so a mechanism in which
// bidders shade their prices looks cheaper than it is.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "words/auction/ability.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class MissingRivals {
 public:
  /// Borrows the roster.
  explicit MissingRivals(const RunFacts& facts);

  static bool reads_record(const RecordType& kind);
  /// Requires an emitted event.
  void observe(const Event& event);
  /// Takes the place of observe() for these events.
  void on_taken(AgentId auctioneer, const BidTaken& taken);

  std::vector<Advisory> notes() const;

 private:
  struct Bids {
    std::uint64_t assumed = 0;
    std::uint64_t taken = 0;
  };
  struct StrategicGroup {
    std::string name;
    std::vector<BidderAbility> abilities;
    std::uint64_t awarded_auctions = 0;
    std::uint64_t short_auctions = 0;  ///< The awarded auctions that had fewer bids than assumed.
    Bids in_short_auctions{};
  };
  struct OpenCall {
    AgentId first_bidder = kNobody;
    Bids bids;
  };

  void on_opened(AgentId auctioneer, const AuctionOpened& call);
  void on_awarded(const OpenCall& call);

  const Roster& roster_;
  const std::uint64_t seed_;
  std::map<AgentId, StrategicGroup> groups_;                     ///< The key is the group's first agent.
  std::map<std::pair<AgentId, std::uint64_t>, OpenCall> calls_;  ///< The key is the auctioneer and the auction.
};

}  // namespace conclave

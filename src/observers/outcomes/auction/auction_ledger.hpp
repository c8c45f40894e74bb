// Collects the evidence of why some auctioned tasks are not done.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "core/results/run_cause.hpp"
#include "observers/ledgers/auction/auction_map.hpp"
#include "observers/ledgers/auction/task_work.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "observers/outcomes/auction/missing_rivals.hpp"
#include "observers/outcomes/auction/reservation_waits.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class AuctionLedger {
 public:
  static constexpr EventKinds kInterests = OfferLog::kInterests;

  explicit AuctionLedger(const RunFacts& facts) : roster_(facts.roster), work_(facts), waits_(facts), rivals_(facts) {}

  bool reads_record(const RecordType& kind) const;
  void observe(const Event& event);
  /// Every emitted event needs the first of these two, and every BidTaken also needs the second.
  void note_time(Time now) { waits_.advance(now); }
  void on_taken(const Event& event, const BidTaken& taken) {
    on_bid(event, taken.auction, taken.bidder, false);
    rivals_.on_taken(event.agent, taken);
  }

  const AuctionTaskWork& work() const { return *work_; }
  const WorkAccount& account() const { return work_->account(); }
  const FaultTimeline& faults() const { return work_->timeline(); }
  RunCauses causes(const RunEnd& end) const;
  std::vector<Advisory> notes() const;
  /// Returns the number of truthful bidders whose bid reached this auction only after its deadline.
  std::uint64_t late_bids(AgentId auctioneer, std::uint64_t auction) const;
  std::uint64_t late_bids() const { return late_; }
  std::uint64_t auctions() const { return auctions_.all().size(); }
  std::uint64_t cut_off() const { return cut_off_; }
  const std::map<ContractEnd, std::uint64_t>& contract_ends() const { return ends_; }

 private:
  /// An auctioneer and its number for an auction or a task.
  using Key = std::pair<AgentId, std::uint64_t>;

  struct Bidding {
    std::vector<bool> heard;  ///< True for each agent from which a bid has arrived.
    std::uint64_t late = 0;
  };
  /// The last auction that ended without a task being done.
  struct Setback : TaskSetback {
    std::uint64_t auction = 0;
  };

  void on_bid(const Event& event, std::uint64_t auction, AgentId bidder, bool late);
  /// Returns a text that completes "3 tasks ". It is empty if there is no evidence.
  RunCause cause_of(const WorkUnit& task, Time end) const;
  RunCause cause_of_failure(const WorkUnit& task, const Setback& setback) const;

  const Roster& roster_;
  WorkView<AuctionTaskWork> work_;
  AuctionMap<Bidding> auctions_;
  std::map<Key, Setback> setbacks_;  ///< The key names a task.
  std::set<Key> silent_recalls_;     ///< The tasks that were called again only because of a silent bidder.
  std::string first_reason_;         ///< The reason of the first setback without a cause.
  std::map<ContractEnd, std::uint64_t> ends_;
  std::uint64_t timely_ = 0;
  std::uint64_t late_ = 0;
  std::uint64_t cut_off_ = 0;
  std::uint64_t withdrawals_ = 0;
  std::uint64_t contracts_ended_ = 0;
  bool shortened_ = false;  ///< True if an auction has not waited for its silent bidders.
  ReservationWaits waits_;
  MissingRivals rivals_;
};

}  // namespace conclave

// Counts the tasks of all auctioneers from the moment they are offered, and collects the evidence of why some are not
// done.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "observe/auction/offered_tasks.hpp"
#include "observe/offer_log.hpp"
#include "observe/work_account.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class AuctionLedger {
 public:
  static constexpr EventKinds kInterests = FaultTimeline::kInterests | OfferedTasks::kInterests;

  explicit AuctionLedger(const RunFacts& facts);

  void observe(const Event& event);

  const WorkAccount& account() const { return account_; }
  const FaultTimeline& faults() const { return faults_; }
  std::vector<std::string> causes(const RunEnd& end) const;
  /// Truthful bidders whose bid reached this auction only after its deadline.
  std::uint64_t late_bids(AgentId auctioneer, std::uint64_t auction) const;
  std::uint64_t late_bids() const { return late_; }

 private:
  /// An auctioneer and its number for an auction or a task.
  using Key = std::pair<AgentId, std::uint64_t>;

  struct Bidding {
    std::vector<bool> heard;  ///< by agent: one of its bids has arrived
    std::uint64_t late = 0;
  };
  struct Task {
    WorkUnit unit;
    std::uint64_t auction = 0;  ///< the last one that ended without the task being done
    std::string reason;         ///< why that one ended so
  };

  void on_bid(const Event& event, std::uint64_t auction, AgentId bidder, bool late);
  /// Completes "3 tasks ". Empty if there is no evidence.
  std::string cause_of(const Key& name, const Task& task, Time end) const;
  std::string cause_of_failure(const Key& name, const Task& task) const;
  void on_called(const Event& event, std::uint64_t task);
  /// Visits the tasks that were offered to an auctioneer and never called for.
  void each_uncalled(Time end, const WorkAccount::Visit& visit) const;

  const Roster& roster_;
  FaultTimeline faults_;
  OfferedTasks offered_;  ///< asked only for the size of lots
  OfferLog offers_;
  ServedRequests served_;
  std::map<Key, Bidding> auctions_;
  std::map<Key, Task> tasks_;
  std::map<ContractEnd, std::uint64_t> ends_;
  std::uint64_t timely_ = 0;
  std::uint64_t late_ = 0;
  std::uint64_t cut_off_ = 0;
  WorkAccount account_;
};

}  // namespace conclave

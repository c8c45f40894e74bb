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
#include "observe/fault_timeline.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class AuctionLedger {
 public:
  static constexpr EventKinds kInterests = FaultTimeline::kInterests | OfferedTasks::kInterests;

  explicit AuctionLedger(const RunFacts& facts) : roster_(facts.roster), faults_(facts.roster), offered_(facts) {}

  void observe(const Event& event);

  WorkCount work(const RunEnd& end) const;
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
    enum class State { open, done, failed } state = State::open;
    Time called;
    std::uint64_t auction = 0;  ///< the last one that ended without the task being done
    std::string reason;         ///< why that one ended so
  };

  void on_bid(const Event& event, std::uint64_t auction, AgentId bidder, bool late);
  /// Completes "3 tasks ". Empty if there is no evidence.
  std::string cause_of(const Key& name, const Task& task, Time end) const;
  std::string cause_of_failure(const Key& name, const Task& task) const;
  /// The tasks that were requested from this auctioneer but never offered in an auction.
  std::uint64_t uncalled(AgentId auctioneer, Time end) const;
  std::vector<AgentId> auctioneers() const;

  const Roster& roster_;
  FaultTimeline faults_;
  OfferedTasks offered_;
  std::map<Key, Bidding> auctions_;
  std::map<Key, Task> tasks_;
  std::map<AgentId, std::uint64_t> called_;  ///< distinct tasks, by auctioneer
  std::map<ContractEnd, std::uint64_t> ends_;
  std::uint64_t timely_ = 0;
  std::uint64_t late_ = 0;
  std::uint64_t cut_off_ = 0;
};

}  // namespace conclave

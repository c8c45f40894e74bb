// The auctioneer's records of its bidders. With `records: per_task`, a bidder is assessed for a task by the contracts
// for tasks of that name, so poor work at one kind of task does not cost it the others.
//
// A bidder that breaks too many contracts in a row, whatever their tasks, is distrusted for all tasks. So a cheat gets
// no fresh start with each name.
//
// A breach shows only when its contract has expired, and a cheat could take every task until then. But a bidder that
// starts more contracts than it has capacity for must have dropped one. Until it fulfils a contract, it is distrusted
// whenever its running contracts fill its capacity.
//
// Each name also has its own record of newcomers, and its own count for the criterion `experience`. Only the completed
// contracts behind innovation are shared. In `auctioned`, a sale has the name of its row of `tasks`.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "protocols/auction/assessment/history.hpp"

namespace conclave {

class BidderRecords {
 public:
  BidderRecords(const Learning& learning, bool is_by_task)
      : is_by_task_(is_by_task), all_tasks_(learning), unknown_task_(learning) {}

  /// False if assess() gives the same for all tasks.
  bool is_by_task() const { return is_by_task_; }
  Assessment assess(AgentId bidder, const std::string& task_name) const;
  /// The bidder, which can hold `capacity` contracts at once, has been told to start one.
  void note_start(AgentId bidder, std::uint32_t capacity);
  /// A contract that has started needs no room at its bidder any more.
  void note_stop(AgentId bidder);
  /// See History::learn(). If the contract was running, note_stop() follows.
  void learn(const ContractEnded& contract, const std::string& task_name, std::uint64_t latest_auction);

  /// All tasks share one archive.
  const InnovationArchive& archive() const { return all_tasks_.archive(); }
  void archive(const InnovationArchive::Features& completed) { all_tasks_.archive(completed); }

 private:
  struct Bookings {
    std::uint32_t running = 0;
    std::uint32_t capacity = 0;
  };

  bool is_overbooked(AgentId bidder) const;

  const bool is_by_task_;
  History all_tasks_;
  const History unknown_task_;  ///< It stands for each name that has had no contract.
  std::map<std::string, History> by_task_;
  std::map<AgentId, Bookings> bookings_;
  /// The bidders that have started a contract beyond their capacity, and have fulfilled none since.
  std::set<AgentId> overbookers_;
};

}  // namespace conclave

// The auctioneer's records of its bidders. With `records: per_task`, a bidder is assessed for a task by the contracts
// for tasks of that name, so poor work at one kind of task does not cost it the others.
//
// A bidder that breaks too many contracts in a row, whatever their tasks, is distrusted for all tasks. So a cheat gets
// no fresh start with each name.
//
// Each name also has its own record of newcomers, and its own count for the criterion `experience`. Only the completed
// contracts behind innovation are shared. In `auctioned`, a sale has the name of its row of `tasks`.
#pragma once

#include <cstdint>
#include <map>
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
  /// See History::learn().
  void learn(const ContractEnded& contract, const std::string& task_name, std::uint64_t latest_auction);

  /// All tasks share one archive.
  const InnovationArchive& archive() const { return all_tasks_.archive(); }
  void archive(const InnovationArchive::Features& completed) { all_tasks_.archive(completed); }

 private:
  const bool is_by_task_;
  History all_tasks_;
  const History unknown_task_;  ///< It stands for each name that has had no contract.
  std::map<std::string, History> by_task_;
};

}  // namespace conclave

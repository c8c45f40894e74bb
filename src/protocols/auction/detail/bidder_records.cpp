#include "protocols/auction/detail/bidder_records.hpp"

namespace conclave {

Assessment BidderRecords::assess(AgentId bidder, const std::string& task_name) const {
  const Assessment overall = all_tasks_.assess(bidder);
  if (!is_by_task_) return overall;

  const auto known = by_task_.find(task_name);
  Assessment own = (known == by_task_.end() ? unknown_task_ : known->second).assess(bidder);
  if (overall.distrusted) {
    own.distrusted = own.forfeits_innovation = true;
    own.reliability = overall.reliability;
    own.failure = overall.failure;
    own.risk = overall.risk;
    own.own_reliability.reset();
  }
  return own;
}

void BidderRecords::learn(const ContractEnded& contract, const std::string& task_name, std::uint64_t latest_auction) {
  all_tasks_.learn(contract, latest_auction);
  if (is_by_task_) by_task_.try_emplace(task_name, unknown_task_).first->second.learn(contract, latest_auction);
}

}  // namespace conclave

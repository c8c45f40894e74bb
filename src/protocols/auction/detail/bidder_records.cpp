#include "protocols/auction/detail/bidder_records.hpp"

#include "core/assert.hpp"

namespace conclave {

namespace {

void distrust(Assessment& assessment) {
  assessment.distrusted = assessment.forfeits_innovation = true;
  assessment.reliability = 0;
  assessment.failure = assessment.risk = kOne;
  assessment.own_reliability.reset();
}

}  // namespace

Assessment BidderRecords::assess(AgentId bidder, const std::string& task_name) const {
  Assessment overall = all_tasks_.assess(bidder);
  if (is_overbooked(bidder)) distrust(overall);
  if (!is_by_task_) return overall;

  const auto known = by_task_.find(task_name);
  Assessment own = (known == by_task_.end() ? unknown_task_ : known->second).assess(bidder);
  if (overall.distrusted) distrust(own);
  return own;
}

bool BidderRecords::is_overbooked(AgentId bidder) const {
  if (!overbookers_.contains(bidder)) return false;
  const Bookings& bookings = bookings_.at(bidder);
  return bookings.running >= bookings.capacity;
}

void BidderRecords::note_start(AgentId bidder, std::uint32_t capacity) {
  Bookings& bookings = bookings_[bidder];
  bookings.capacity = capacity;
  if (++bookings.running > capacity) overbookers_.insert(bidder);
}

void BidderRecords::note_stop(AgentId bidder) {
  Bookings& bookings = bookings_.at(bidder);
  CONCLAVE_ASSERT(bookings.running > 0);
  bookings.running--;
}

void BidderRecords::learn(const ContractEnded& contract, const std::string& task_name, std::uint64_t latest_auction) {
  // Without `acknowledge`, a contract starts before a busy bidder can decline it.
  if (contract.end == ContractEnd::fulfilled || contract.end == ContractEnd::declined)
    overbookers_.erase(contract.bidder);

  // The bidder has taken its latest contract after it had dropped another, so one accident cannot explain both.
  const auto bookings = bookings_.find(contract.bidder);
  if (bookings != bookings_.end() && bookings->second.running > bookings->second.capacity) latest_auction = 0;

  all_tasks_.learn(contract, latest_auction);
  if (is_by_task_) by_task_.try_emplace(task_name, unknown_task_).first->second.learn(contract, latest_auction);
}

}  // namespace conclave

#include "observers/checkers/hierarchy/overlong_contracts.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "words/auction/events.hpp"

namespace conclave {

bool OverlongContracts::reads_record(const RecordType& kind) {
  return is_kind_among<AuctionOpened, TaskAwarded, ContractEnded, TaskClosed>(kind);
}

void OverlongContracts::observe(AgentId seller, Time now, const Record& record) {
  if (const auto* call = record.as<AuctionOpened>())
    for (const AuctionTask& task : call->tasks) sales_[{seller, task.number}] = {task.operations, now};
  if (const auto* award = record.as<TaskAwarded>()) sales_[{seller, award->task}].awarded = now;
  if (const auto* closed = record.as<TaskClosed>()) sales_.erase({seller, closed->task});

  const auto* contract = record.as<ContractEnded>();
  if (!contract || contract->end == ContractEnd::fulfilled || contract->performance_promised <= 0) return;
  const auto sale = sales_.find({seller, contract->task});
  if (sale == sales_.end()) return;

  // A promised performance is in millionths of an Mf, which are operations per second.
  constexpr double kAllowedLeastS = 60, kAllowedPerWork = 4;
  const double work_s =
      static_cast<double>(sale->second.operations) / static_cast<double>(contract->performance_promised);
  const double allowed_s = kAllowedLeastS + kAllowedPerWork * work_s;
  if (seconds(now - sale->second.awarded) <= allowed_s) return;
  add_excess(std::min(now, sale->second.awarded + Duration(static_cast<std::int64_t>(allowed_s * 1e9))), now);
}

void OverlongContracts::add_excess(Time from, Time until) {
  CONCLAVE_ASSERT(excesses_.empty() || excesses_.rbegin()->first <= until);
  if (const auto first = excesses_.lower_bound(from); first != excesses_.end()) {
    from = std::min(from, first->second);
    excesses_.erase(first, excesses_.end());
  }
  excesses_[until] = from;
}

Duration OverlongContracts::excess_since(Time from) const {
  Duration excess{};
  for (auto period = excesses_.upper_bound(from); period != excesses_.end(); ++period)
    excess += period->first - std::max(from, period->second);
  return excess;
}

}  // namespace conclave

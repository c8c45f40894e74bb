#include "observers/ledgers/auction/offered_tasks.hpp"

#include <algorithm>

#include "core/estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/offers.hpp"
#include "observers/ledgers/served_work.hpp"
#include "words/auction/events.hpp"

namespace conclave {

void OfferedTasks::observe(const Event& event) {
  if (event.kind == EventKind::requested) {
    if (served_by(roster_->group_of(event.agent)) == kAuctionedWork)
      workloads_[event.agent].requests.emplace(event.message, event);
    return;
  }

  const auto* opened = event.kind == EventKind::emitted ? event.record->as<AuctionOpened>() : nullptr;
  if (!opened) return;
  if (const auto found = workloads_.find(event.agent); found != workloads_.end())
    found->second.largest_lot = std::max<std::uint64_t>(found->second.largest_lot, opened->tasks.size());
}

std::uint64_t OfferedTasks::lot(AgentId auctioneer) const {
  const Group& group = roster_->group_of(auctioneer);
  const Value* options = estimate_->options(group.name, group.protocol);
  if (options && options->find("lot")) return std::max(option_in<std::uint32_t>(options, "lot").value_or(1), 1U);

  const auto found = workloads_.find(auctioneer);
  return found == workloads_.end() ? 1 : found->second.largest_lot;
}

std::optional<EventPlace> OfferedTasks::request_of(AgentId auctioneer, std::uint64_t task) const {
  const auto workload = workloads_.find(auctioneer);
  if (workload == workloads_.end()) return std::nullopt;
  const auto request = workload->second.requests.find((task - 1) / lot(auctioneer) + 1);
  return request == workload->second.requests.end() ? std::nullopt : std::optional(request->second);
}

std::uint64_t OfferedTasks::requests(AgentId auctioneer, const FaultTimeline& faults, Time end) const {
  std::uint64_t seen = 0;
  Time last = kStartOfRun;
  if (const auto found = workloads_.find(auctioneer); found != workloads_.end()) {
    seen = found->second.requests.rbegin()->first;
    last = found->second.requests.rbegin()->second.time;
  }

  if (const OfferSchedule offers = offer_schedule(*estimate_, auctioneer); offers.requests > 0)
    return std::max(seen, offers.before(end));

  // The number of a later request reveals the lost ones. After the last request, only the workload's rate does.
  Time off_until = last;
  for (const Downtime& downtime : faults.downtimes(auctioneer))
    if (downtime.cause == Downtime::Cause::host_off)
      off_until = std::max(off_until, std::min(downtime.window.until, end));
  if (off_until == last) return seen;

  const AgentsEstimate group = estimate_->of(roster_->group_of(auctioneer).agents);
  const std::uint64_t planned = group.requests / std::max(group.count, 1U);
  if (planned <= seen || group.every == Duration::zero()) return std::max(planned, seen);
  return std::min(planned, seen + static_cast<std::uint64_t>((off_until - last) / group.every));
}

}  // namespace conclave

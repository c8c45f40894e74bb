#include "observers/ledgers/consensus/mempool_outages.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/faults/agent_excuses.hpp"
#include "core/quorum.hpp"
#include "words/consensus/mempool.hpp"

namespace conclave {

namespace {

/// The periods in which the client is down or excused, by their starts. They can overlap.
std::vector<TimeWindow> faulty_periods_of(AgentId client, const FaultTimeline& faults) {
  std::vector<TimeWindow> periods;
  for (const Downtime& downtime : faults.downtimes(client)) periods.push_back(downtime.window);
  for (const PlannedFault& fault : faults.roster().planned_faults(client))
    if (const AgentExcuse excuse = AgentExcuses(faults.roster()).for_work(client, fault.window))
      periods.push_back(excuse.period);

  std::ranges::stable_sort(periods, {}, &TimeWindow::from);
  return periods;
}

std::vector<TimeWindow> outages_of_mempool(AgentRange clients, const FaultTimeline& faults) {
  std::map<Time, std::int64_t> changes;
  for (const AgentId client : clients) {
    Time counted_until = kStartOfRun;
    for (const TimeWindow& period : faulty_periods_of(client, faults)) {
      if (period.until <= counted_until) continue;
      changes[std::max(period.from, counted_until)]++;
      changes[period.until]--;
      counted_until = period.until;
    }
  }

  std::vector<TimeWindow> outages;
  const std::int64_t f = most_faulty(clients.count);
  std::int64_t faulty = 0;
  for (const auto& [at, change] : changes) {
    const bool was_out = faulty > f;
    faulty += change;
    if (!was_out && faulty > f) outages.push_back({at, kNever});
    if (was_out && faulty <= f) outages.back().until = at;
  }
  return outages;
}

}  // namespace

MempoolOutages::MempoolOutages(const NetworkEstimate& estimate, const FaultTimeline& faults,
                               const WorkAccount::Source& requests, Time end)
    : roster_(&faults.roster()) {
  for (const Group& group : roster_->groups()) {
    if (group.agents.count == 0 || !has_mempool(estimate, group)) continue;
    if (std::vector<TimeWindow> outages = outages_of_mempool(group.agents, faults); !outages.empty())
      outages_.emplace(group.agents.first, std::move(outages));
  }

  if (outages_.empty()) return;
  requests(end, [&](const WorkUnit& bundle) { submissions_[bundle.owner].emplace(bundle.number, bundle.offered); });
}

Time MempoolOutages::submitted_at(const WorkUnit& unit) const {
  const auto own = submissions_.find(unit.owner);
  if (own == submissions_.end() || unit.started == kNever) return kNever;

  const auto bundle = own->second.lower_bound(unit.number);
  return bundle == own->second.end() ? kNever : bundle->second;
}

std::span<const TimeWindow> MempoolOutages::outages_for(const WorkUnit& unit) const {
  if (outages_.empty() || unit.owner == kNobody) return {};
  const auto own = outages_.find(roster_->group_of(unit.owner).agents.first);
  if (own == outages_.end()) return {};

  return {std::ranges::upper_bound(own->second, unit.offered, {}, &TimeWindow::until), own->second.end()};
}

Time MempoolOutages::deadline(const WorkUnit& unit, Time due, Duration within) const {
  // A unit that has ended in time remains evidence of progress.
  if (unit.ended <= due) return due;

  const Time submitted = submitted_at(unit);
  for (const TimeWindow& outage : outages_for(unit)) {
    if (outage.from > std::min(due, submitted)) break;
    const Time excused_until = std::min(outage.until, submitted);
    due = excused_until == kNever ? kNever : std::max(due, excused_until + within);
  }
  return due;
}

}  // namespace conclave

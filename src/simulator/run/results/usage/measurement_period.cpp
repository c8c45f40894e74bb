#include "simulator/run/results/usage/measurement_period.hpp"

#include <algorithm>

#include "simulator/trace/counters/usage_history.hpp"

namespace conclave {

namespace {

/// A unit uses no resource while it waits for a receiver that stays down.
Time end_of_resource_use(const WorkUnit& unit, const FaultTimeline& faults, Time end) {
  if (unit.state == WorkState::completed) return unit.ended;
  const Time last = std::min(unit.ended, end);
  for (const Downtime& downtime : faults.downtimes(unit.peer, {last, last}))
    if (downtime.window.contains(last)) return std::max(unit.offered, downtime.window.from);
  return unit.ended;
}

}  // namespace

TimeWindow period_of_work(std::span<const WorkAccount* const> accounts, Time end, TimeWindow whole) {
  TimeWindow period{kNever, kStartOfRun};
  for (const WorkAccount* account : accounts) {
    if (account->kind().role != WorkRole::workload) continue;
    account->owed().each(end, [&](const WorkUnit& unit) {
      period.from = std::min(period.from, unit.offered);
      period.until = std::max(period.until, std::min(end_of_resource_use(unit, account->faults(), end), whole.until));
    });
  }
  return period.from < period.until ? period : whole;
}

RunEnd end_for(const Outcome& outcome, RunEnd end) {
  end.measured = period_of_work(outcome.work_accounts(), end.at, end.measured);
  return end;
}

/// If traffic goes on after the work, the use since the last sample before the period's end is interpolated. Given the
/// spacing of the samples (engine/network/usage.cpp), that concerns about the last 17% of the period at most.
void apply_measurement_period(std::span<const WorkAccount* const> accounts, RunResult& result) {
  Metrics& metrics = result.metrics;
  const TimeWindow whole = metrics.period;
  const TimeWindow period = period_of_work(accounts, result.end.at, whole);
  if (metrics.usage && period != whole) metrics.usage->measure(period, metrics);
  metrics.usage.reset();
  result.end.measured = period;
}

}  // namespace conclave

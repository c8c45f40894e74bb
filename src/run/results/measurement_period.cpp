#include "run/results/measurement_period.hpp"

#include <algorithm>

#include "trace/usage_history.hpp"

namespace conclave {

TimeWindow period_of_work(std::span<const WorkAccount* const> accounts, Time end, TimeWindow whole) {
  TimeWindow period{kNever, kStartOfRun};
  for (const WorkAccount* account : accounts) {
    if (account->kind().role != WorkRole::workload) continue;
    account->each(end, [&](const WorkUnit& unit) {
      period.from = std::min(period.from, unit.offered);
      period.until = std::max(period.until, std::min(unit.ended, whole.until));
    });
  }
  return period.from < period.until ? period : whole;
}

void apply_measurement_period(std::span<const WorkAccount* const> accounts, RunResult& result) {
  Metrics& metrics = result.metrics;
  const TimeWindow whole = metrics.period;
  const TimeWindow period = period_of_work(accounts, result.end.at, whole);
  if (metrics.usage && period != whole) metrics.usage->measure(period, metrics);
  metrics.usage.reset();
  result.end.measured = period;
}

}  // namespace conclave

#include "tools/report/explanations/fault_periods.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/faults/fault_traits.hpp"

namespace conclave {

namespace {

std::vector<TimeWindow> merged_periods(std::vector<TimeWindow> periods) {
  std::ranges::sort(periods, {}, &TimeWindow::from);
  std::vector<TimeWindow> merged;
  for (const TimeWindow& period : periods) {
    if (!merged.empty() && period.from <= merged.back().until)
      merged.back().until = std::max(merged.back().until, period.until);
    else
      merged.push_back(period);
  }
  return merged;
}

void count_effect(const CausalTraceRow& row, TracedEffects& counts) {
  counts.lost += row.kind == EventKind::dropped;
  counts.delivered += row.kind == EventKind::delivered;
  counts.duplicates += row.kind == EventKind::delivered && row.copy > 0;
  counts.reports += row.kind == EventKind::emitted;
}

/// Returns the periods of each fault's effects: from the sending of each affected message to its arrival or loss, or
/// each action of a behaviour. The actions of a disk fault are its beginning and its end. Also counts the effects in
/// `counted`, which has an element for each fault.
std::vector<std::vector<TimeWindow>> fault_effect_periods(const CausalTrace& trace, const KnownFaults& faults,
                                                          std::span<FaultPeriods> counted) {
  std::vector<std::vector<TimeWindow>> effects(faults.size());
  std::map<std::pair<std::size_t, std::uint32_t>, std::size_t> open;  // by fault and agent
  const CausalRows& rows = trace.rows();
  for (std::size_t i = 0; i < rows.size() && faults.size() > 0; i++) {
    if (rows[i].faults.empty() && rows[i].kind != EventKind::dropped && rows[i].kind != EventKind::stopped) continue;
    const CausalTraceRow row = rows[i];
    const Time at{Duration(row.time_ns)};
    for (const std::size_t source : faults.sources_of(row)) {
      count_effect(row, counted[source].effects);
      std::vector<TimeWindow>& own = effects[source];
      if (row.arrival()) {
        if (faults[source].selective) own.push_back({Time(Duration(rows[row.cause].time_ns)), at});
      } else if (benign_fault(faults[source].name) != BenignFault::storage) {
        own.push_back({at, at});
      } else if (const auto begun = open.extract({source, row.agent})) {
        own[begun.mapped()].until = at;
      } else {
        open[{source, row.agent}] = own.size();
        own.push_back({at, kNever});
      }
    }
  }
  return effects;
}

}  // namespace

std::vector<FaultPeriods> fault_periods(const CausalTrace& trace, const KnownFaults& faults,
                                        std::span<const DownPeriod> down) {
  std::vector<FaultPeriods> found;
  for (std::size_t i = 0; i < faults.size(); i++)
    found.push_back({faults[i].what, faults[i].name.empty() ? "outage" : faults[i].name, {}, faults[i].entry});
  found.push_back({"other downtime", "downtime", {}});

  std::set<std::pair<std::size_t, std::uint32_t>> stopped;  // Each pair is a fault and an agent.
  for (const DownPeriod& period : down) {
    std::vector<std::size_t> sources = faults.sources_of(trace.rows()[period.row]);
    if (sources.empty()) sources.push_back(faults.size());
    for (const std::size_t source : sources) {
      found[source].periods.push_back({Time(Duration(period.from_ns)), Time(Duration(period.until_ns))});
      found[source].effects.stopped += stopped.emplace(source, period.agent).second;
    }
  }

  const std::vector<std::vector<TimeWindow>> effects = fault_effect_periods(trace, faults, found);
  for (std::size_t i = 0; i < faults.size(); i++) {
    // Under TCP a link fault drops segments, of which the trace has no event.
    const bool in_force =
        !effects[i].empty() || faults[i].type != ListedFault::Type::behaviour || !trace.names_sources();
    const bool observed = faults[i].selective || benign_fault(faults[i].name) == BenignFault::storage;
    if (found[i].periods.empty() && in_force && nanoseconds(faults[i].window.from) <= trace.end_ns())
      found[i].periods = observed && trace.names_sources() ? effects[i] : std::vector{faults[i].window};
  }

  for (FaultPeriods& one : found) one.periods = merged_periods(std::move(one.periods));
  if (found.back().periods.empty()) found.pop_back();
  return found;
}

}  // namespace conclave

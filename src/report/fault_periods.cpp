#include "report/fault_periods.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "trace/line_fields.hpp"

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

/// From each `stalled` of an agent to its next `resumed`.
std::vector<DownPeriod> resumed_stalls(const CausalTrace& trace) {
  std::vector<DownPeriod> stalls;
  std::map<std::uint32_t, std::size_t> stalled;  // by agent: the row
  for (std::size_t i = 0; i < trace.rows().size(); i++) {
    const CausalTraceRow& row = trace.rows()[i];
    if (trace.effect(row) != FaultEffect::other) continue;
    const std::string_view what = LineFields::find_text(trace.text(row), "what");
    if (what == "stalled") stalled[row.agent] = i;
    const auto begin = stalled.find(row.agent);
    if (what != "resumed" || begin == stalled.end()) continue;
    stalls.push_back({row.agent, begin->second, trace.rows()[begin->second].time_ns, row.time_ns});
    stalled.erase(begin);
  }
  return stalls;
}

/// From the sending of each message that a link fault affected to its arrival or loss, or each action of a behaviour.
std::vector<TimeWindow> effects_of(std::size_t position, const CausalTrace& trace, const KnownFaults& faults) {
  const bool of_link = faults[position].type == ListedFault::Type::link;
  std::vector<TimeWindow> effects;
  for (const CausalTraceRow& row : trace.rows()) {
    const Time at{Duration(row.time_ns)};
    if (of_link && faults.has_affected(position, trace, row))
      effects.push_back({Time(Duration(trace.rows()[row.cause].time_ns)), at});
    if (!of_link && row.kind == EventKind::emitted && trace.subject(row) == FaultInjected::kName &&
        std::ranges::count(faults.sources_of(trace, row), position) > 0)
      effects.push_back({at, at});
  }
  return effects;
}

bool same_row(const FaultPeriods& one, const FaultPeriods& other) {
  return one.fault == other.fault && std::ranges::equal(one.periods, other.periods, [](TimeWindow a, TimeWindow b) {
           return a.from == b.from && a.until == b.until;
         });
}

}  // namespace

std::vector<FaultPeriods> fault_periods(const CausalTrace& trace, const KnownFaults& faults,
                                        std::span<const DownPeriod> down) {
  std::vector<FaultPeriods> found;
  for (std::size_t i = 0; i < faults.size(); i++) found.push_back({faults[i].what, {}});
  found.push_back({"other downtime", {}});
  std::vector<DownPeriod> observed = resumed_stalls(trace);
  observed.insert(observed.end(), down.begin(), down.end());
  for (const DownPeriod& period : observed) {
    std::vector<std::size_t> sources = faults.sources_of(trace, trace.rows()[period.row]);
    if (sources.empty()) sources.push_back(faults.size());
    for (const std::size_t source : sources)
      found[source].periods.push_back({Time(Duration(period.from_ns)), Time(Duration(period.until_ns))});
  }
  std::vector<bool> acted(faults.size());
  for (const CausalTraceRow& row : trace.rows())
    if (row.kind == EventKind::emitted && trace.subject(row) == FaultInjected::kName)
      for (const std::size_t source : faults.sources_of(trace, row)) acted[source] = true;
  for (std::size_t i = 0; i < faults.size(); i++) {
    // Under TCP a link fault drops segments, of which the trace has no event.
    const bool in_force = acted[i] || faults[i].type != ListedFault::Type::behaviour;
    if (found[i].periods.empty() && in_force && nanoseconds(faults[i].window.from) <= trace.end_ns())
      found[i].periods = faults.is_selective(i) ? effects_of(i, trace, faults) : std::vector{faults[i].window};
  }
  std::vector<FaultPeriods> distinct;  // the trace does not tell faults apart that differ only in `when` or `after`
  for (FaultPeriods& one : found) {
    one.periods = merged_periods(std::move(one.periods));
    if (!one.periods.empty() && std::ranges::none_of(distinct, [&](const auto& other) { return same_row(one, other); }))
      distinct.push_back(std::move(one));
  }
  return distinct;
}

}  // namespace conclave

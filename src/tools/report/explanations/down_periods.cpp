#include "tools/report/explanations/down_periods.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/behaviour.hpp"
#include "core/component.hpp"
#include "core/faults/fault_traits.hpp"

namespace conclave {

namespace {

/// A user's behaviour may pause its agent at any time of its window.
bool pauses_throughout(const ListedFault& fault) {
  const ComponentInfo* behaviour = find_component(BehaviourKind::kName, fault.name);
  return behaviour && behaviour->built_in && !fault.selective && benign_fault(fault.name) == BenignFault::pause;
}

/// The event of a pause comes with the first input that it holds back. The pause began as planned, unless the agent has
/// sent something since then, as a leader that was elected later has.
void backdate_pauses(const CausalTrace& trace, const KnownFaults& faults, std::vector<DownPeriod>& periods) {
  const CausalRows& rows = trace.rows();
  std::map<std::uint32_t, std::int64_t> last_sent_ns;
  std::size_t next = 0;
  for (DownPeriod& period : periods) {
    const std::vector<std::size_t> sources = faults.sources_of(rows[period.row]);
    if (sources.empty() || !pauses_throughout(faults[sources.front()])) continue;
    for (; next < period.row; next++)
      if (rows[next].kind == EventKind::sent) last_sent_ns[rows[next].agent] = rows[next].time_ns;
    const std::int64_t planned_ns = nanoseconds(faults[sources.front()].window.from);
    if (last_sent_ns[period.agent] <= planned_ns) period.from_ns = std::min(period.from_ns, planned_ns);
  }
}

/// An agent whose host is off at time 0 has no event for that. It is down until it starts.
std::vector<DownPeriod> periods_before_starts(const CausalTrace& trace, const KnownFaults& faults) {
  std::vector<DownPeriod> periods;
  for (const std::uint32_t number : trace.agents_off_at_start())
    if (!faults.outages().of_agent(number, kStartOfRun).empty()) periods.push_back({number, CausalTrace::kNone});
  if (periods.empty()) return periods;

  for (const CausalTraceRow& row : trace.rows()) {
    if (row.kind != EventKind::started) continue;
    const auto own = std::ranges::lower_bound(periods, row.agent, {}, &DownPeriod::agent);
    if (own != periods.end() && own->agent == row.agent) own->until_ns = std::min(own->until_ns, row.time_ns);
  }
  return periods;
}

}  // namespace

std::vector<DownPeriod> down_periods(const CausalTrace& trace, const KnownFaults& faults) {
  std::vector<DownPeriod> periods;
  std::map<std::pair<std::uint32_t, FaultEffect>, std::size_t> open;  // by agent and cause: position in `periods`
  std::size_t paused = 0;  // While an agent is paused, every row must be read.
  const auto next_row = [&](std::size_t from) -> std::size_t {
    if (paused > 0) return from;
    const auto next = std::ranges::lower_bound(trace.process_faults(), from);
    return next == trace.process_faults().end() ? trace.rows().size() : *next;
  };

  for (std::size_t i = next_row(0); i < trace.rows().size(); i = next_row(i + 1)) {
    const CausalTraceRow& row = trace.rows()[i];
    const FaultEffect effect = trace.effect(row);
    const auto close = [&](FaultEffect cause) {
      const auto found = open.find({row.agent, cause});
      if (found == open.end()) return;
      periods[found->second].until_ns = std::min(periods[found->second].until_ns, row.time_ns);
      open.erase(found);
      if (cause == FaultEffect::paused) paused--;
    };

    // The end of a pause has no event. It is over when the agent acts again, or when the scenario ends it.
    if (row.kind == EventKind::sent || effect == FaultEffect::paused) close(FaultEffect::paused);
    if (effect == FaultEffect::host_on) close(FaultEffect::host_off);
    if (is_process_restart(effect)) close(FaultEffect::crashed);

    if (effect != FaultEffect::host_off && effect != FaultEffect::crashed && effect != FaultEffect::paused) continue;
    if (!open.try_emplace({row.agent, effect}, periods.size()).second) continue;
    periods.push_back({row.agent, i, row.time_ns});
    if (effect != FaultEffect::paused) continue;
    paused++;
    periods.back().until_ns = nanoseconds(faults.planned_end(row));
  }

  backdate_pauses(trace, faults, periods);
  const std::vector<DownPeriod> first = periods_before_starts(trace, faults);
  periods.insert(periods.begin(), first.begin(), first.end());
  return periods;
}

}  // namespace conclave

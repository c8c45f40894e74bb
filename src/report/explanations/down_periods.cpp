#include "report/explanations/down_periods.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace conclave {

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
  return periods;
}

}  // namespace conclave

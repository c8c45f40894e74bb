#include "report/explanations/down_periods.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace conclave {

std::vector<DownPeriod> down_periods(const CausalTrace& trace, const KnownFaults& faults) {
  std::vector<DownPeriod> periods;
  std::map<std::pair<std::uint32_t, FaultEffect>, std::size_t> open;  // by agent and cause: position in `periods`
  for (std::size_t i = 0; i < trace.rows().size(); i++) {
    const CausalTraceRow& row = trace.rows()[i];
    const FaultEffect effect = trace.effect(row);
    const auto close = [&](FaultEffect cause) {
      const auto found = open.find({row.agent, cause});
      if (found == open.end()) return;
      periods[found->second].until_ns = std::min(periods[found->second].until_ns, row.time_ns);
      open.erase(found);
    };
    // The end of a pause has no event. It is over when the agent acts again, or when the scenario ends it.
    if (row.kind == EventKind::sent || effect == FaultEffect::paused) close(FaultEffect::paused);
    if (effect == FaultEffect::host_on) close(FaultEffect::host_off);
    if (is_process_restart(effect)) close(FaultEffect::crashed);
    if (effect != FaultEffect::host_off && effect != FaultEffect::crashed && effect != FaultEffect::paused) continue;
    if (!open.try_emplace({row.agent, effect}, periods.size()).second) continue;
    periods.push_back({row.agent, i, row.time_ns});
    if (effect == FaultEffect::paused) periods.back().until_ns = nanoseconds(faults.planned_end(row));
  }
  return periods;
}

}  // namespace conclave

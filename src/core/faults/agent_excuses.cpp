#include "core/faults/agent_excuses.hpp"

namespace conclave {

AgentExcuse AgentExcuses::for_state(AgentId id, TimeWindow allowed, Duration within, Time now) const {
  if (const AgentExcuse present = for_event(id, now)) return present;
  return during(id, allowed) ? during(id, {now - within, now}) : AgentExcuse();
}

AgentExcuse AgentExcuses::find(AgentId id, TimeWindow period) const {
  AgentExcuse found;
  for (const auto& [standing, excused] : standings_->excuses_[index(id)]) {
    const bool is_endless = excused.until == kNever;
    const bool has_ended = !is_endless && excused.until <= period.from;
    if (standing < least_ || excused.from > period.until || has_ended) continue;

    const bool precedes = is_endless == found.is_permanent ? excused.from < found.period.from : is_endless;
    if (precedes) found = {excused, is_endless};
  }
  return found;
}

}  // namespace conclave

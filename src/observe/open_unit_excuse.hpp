// The excuse of an open unit for the rules that know no deadline: the stop rule and the warning about unfinished work.
#pragma once

#include <algorithm>
#include <chrono>

#include "core/faults/standings.hpp"
#include "observe/work_account.hpp"

namespace conclave {

/// The first messages of a unit are taken to need at least this long.
inline constexpr Duration kFirstExchange = std::chrono::seconds(1);

/// The period in which a behaviour can have hit an open unit, if its messages need `length` from its start.
inline TimeWindow exchange_period(const WorkUnit& unit, Duration length, Time end) {
  const Time started = unit.started == kNever ? unit.offered : unit.started;
  return {unit.offered, std::min(started + length, end)};
}

/// True if a behaviour of `party` with at least this standing explains why the unit is open at `end`. A lost unit stays
/// open for ever, so a behaviour that has ended explains it only if it can have hit the unit's first messages.
inline bool excuses_open_unit(const Standings& standings, Standing least, AgentId party, const WorkUnit& unit,
                              Time end) {
  return standings.excuses_as(least, party, exchange_period(unit, kFirstExchange, end)) ||
         standings.excuses_as(least, party, {end, end});
}

}  // namespace conclave

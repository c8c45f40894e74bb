// The excuse of an open unit for the rules that know no deadline: the stop rule and the warning about unfinished work.
#pragma once

#include <algorithm>
#include <chrono>

#include "core/faults/standings.hpp"
#include "observe/work_account.hpp"

namespace conclave {

/// True if a behaviour of `party` with at least this standing explains why the unit is open at `end`. A lost unit stays
/// open for ever, so a behaviour that has ended explains it only if it can have hit the unit's first messages.
inline bool excuses_open_unit(const Standings& standings, Standing least, AgentId party, const WorkUnit& unit,
                              Time end) {
  constexpr Duration kFirstExchange = std::chrono::seconds(1);
  const Time started = unit.started == kNever ? unit.offered : unit.started;
  return standings.excuses_as(least, party, {unit.offered, std::min(started + kFirstExchange, end)}) ||
         standings.excuses_as(least, party, {end, end});
}

}  // namespace conclave

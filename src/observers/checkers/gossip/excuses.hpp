// Decides which receivers of a late message the faults excuse. A fault excuses only the delay that it can have caused:
//
//   a crash or an outage of the receiver       always
//   faults that separate it (separation.hpp)   if a copy from a faulty link or agent could have reached it in time
//   pauses alone                               if it is no later than the pauses and their backlog explain
//
// A fault excuses a delay only if it applies while the message can still spread. Spreading ends one broadcast time
// after the message was last sent, advertised, received or dropped. In a layer without timers, it ends when all copies
// have arrived. A partition with `kinds`, `when` or `probability` cuts only the links on which it dropped a copy of
// that message.
//
// A pause of 100 ms excuses up to 500 ms, for the pause and its backlog. Nothing shows whether a dropped copy would
// have arrived in time, so the excuse assumes the latency of the access links alone, which favours the protocol.
#pragma once

#include <vector>

#include "observers/checkers/gossip/separation.hpp"
#include "observers/ledgers/cut_timeline.hpp"

namespace conclave {

struct LateMessage {
  const CoverageLedger::Publication& publication;
  const CoverageLedger::Coverage& coverage;
  Time due;
  Time run_end;
  /// The layer acts on timers, so it may give up on a peer that is merely late.
  bool has_timers;
};

struct Excuses {
  std::uint32_t down = 0;       ///< the late receivers that are excused because they were down
  std::uint32_t cut_off = 0;    ///< the late receivers that are excused because faults separated them
  std::vector<AgentId> missed;  ///< the late receivers without an excuse, in ascending order
};

Excuses find_excuses(const Roster& roster, const LateMessage& message, const GossipFaults& faults,
                     const CutTimeline& cuts);

}  // namespace conclave

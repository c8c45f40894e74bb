// Finds the receivers that faults separated from all holders of a message.
//
// A holder is a truthful agent that has the message. A path is intact if its agents are truthful and stay up, and its
// links stay uncut, from the time at which its holder got the message until the end of the period. A receiver is
// separated if it has a path of truthful agents from a holder, but no intact one. So a fault on a link that could not
// have carried the message, such as one to a Byzantine peer, separates nobody.
#pragma once

#include <set>
#include <utility>
#include <vector>

#include "observers/ledgers/gossip/coverage_ledger.hpp"
#include "observers/ledgers/link_cuts.hpp"

namespace conclave {

struct GossipFaults {
  const FaultTimeline& timeline;
  const LinkCuts* cuts;                                  ///< null if there are none
  const std::set<std::pair<AgentId, AgentId>>* blocked;  ///< further directions that count as cut; may be null
  bool both_directions;                                  ///< a link is cut if either of its directions is
  TimeWindow period;
  bool counts_pauses = true;  ///< a paused agent is not up
};

/// Returns the members of `missed` that are separated. Receipts after the period do not count. Both lists ascend.
std::vector<AgentId> separated_receivers(const Roster& roster, const CoverageLedger::Publication& publication,
                                         const std::vector<AgentId>& missed, const GossipFaults& faults);

}  // namespace conclave

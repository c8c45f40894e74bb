// Lets link faults find their leaders while a trial runs (named_leaders.hpp).
//
// Such a fault selects the links of the whole group, and its rule then spares all but those of the current leader. That
// is only close to the run that names the leader: a message can be judged before the leader is certain, and every
// replica is told when the fault ends. Limits on bandwidth and resets are planned before a run, so they cannot follow.
#pragma once

#include <memory>
#include <vector>

#include "simulator/engine/agents/leader_history.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The facts of a trial that exist only once its simulation is built.
struct TrialLeaders {
  Placement placement;
  std::vector<std::shared_ptr<const LeaderHistory>> histories;

  /// Requires that a link fault of the trial has this group's leader unnamed at this time.
  AgentId leader_at(AgentRange group, Time at) const;
};

/// Changes a fault of the scenario so that it follows its unnamed leaders, if its rule can. It borrows `leaders`, which
/// must be complete before the first message.
void follow_leaders(LinkFault& fault, const Scenario& scenario, const TrialLeaders& leaders);

}  // namespace conclave

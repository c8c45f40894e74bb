// Link faults that select `GROUP[leader]` by their start time. Such a side selects nobody until the engine has found
// the leader and named it.
#pragma once

#include <vector>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The groups whose leaders the fault selects and has not named yet, each once.
std::vector<AgentRange> groups_with_unnamed_leader(const LinkFault& fault);

struct WantedLeaders {
  Time at = kNever;
  std::vector<AgentRange> groups;
};

/// The times at which link faults have unnamed leaders, in ascending order, with their groups.
std::vector<WantedLeaders> wanted_leaders(const Scenario& scenario);

/// Puts an agent in the place of the group's leader. `leader` is kNobody if the group has none.
void name_leader(LinkFault& fault, AgentRange group, AgentId leader);

/// True if the fault is left without any link, because its groups have no leaders.
bool selects_no_link(const LinkFault& fault);

}  // namespace conclave

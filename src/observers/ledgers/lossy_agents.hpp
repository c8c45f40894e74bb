// A behaviour's losses cause no `dropped` event, so an observer that explains missing messages asks the plan.
#pragma once

#include <algorithm>

#include "core/component.hpp"
#include "core/roster.hpp"

namespace conclave {

/// True if the agent has a behaviour that loses messages as a link does.
inline bool is_lossy_agent(const Roster& roster, AgentId id) {
  return !roster.honest(id) && std::ranges::any_of(roster.planned_faults(id), [](const PlannedFault& fault) {
    return traits_of(BehaviourKind::kName, fault.behaviour).fault.loses_messages;
  });
}

}  // namespace conclave

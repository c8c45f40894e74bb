// Tells each replica when it is connected to its peers again (core/reconnections.hpp).
//
// The cuts are partitions, outages of links, and losses that take messages of any kind. A loss of selected messages is
// no cut, because the others show the replica what it lacks. reconnection_schedule.hpp has the rule for their ends.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/groups/stack.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

class AgentReconnections {
 public:
  /// Requires the simulation's link faults and outages. `placed` has the position of each agent's host in `hosts`.
  AgentReconnections(const Simulation& simulation, const std::vector<std::string>& hosts,
                     const std::vector<std::uint32_t>& placed);

  /// Returns `stack` itself if the agent has no reconnection.
  std::shared_ptr<const StackPlan> plan(AgentId id, const std::shared_ptr<const StackPlan>& stack) const;

 private:
  std::map<AgentId, std::vector<Time>> times_;
};

}  // namespace conclave

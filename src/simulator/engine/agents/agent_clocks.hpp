// Gives each agent the clock that its group's `clock` and its clock faults define.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "core/host/clock_layer.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

/// True if the scenario has neither a `clock` nor a clock fault.
bool has_perfect_clocks(const Scenario& scenario);

class AgentClocks {
 public:
  /// Requires that AgentBehaviours has added the simulation's leader choices.
  explicit AgentClocks(const Simulation& simulation);

  /// Returns `stack` itself if the agent's clock is perfect.
  std::shared_ptr<const StackPlan> plan(AgentId id, const GroupSection& group,
                                        const std::shared_ptr<const StackPlan>& stack) const;

 private:
  const Roster& roster_;
  std::uint64_t seed_;
  std::map<AgentId, std::vector<ClockPlan::Fault>> faults_;
  std::map<AgentId, ClockError> fixed_errors_;
};

}  // namespace conclave

#include "simulator/engine/agents/agent_clocks.hpp"

#include <algorithm>

#include "core/host/clock_options.hpp"
#include "simulator/engine/platform/platform.hpp"

namespace conclave {

bool has_perfect_clocks(const Scenario& scenario) {
  return std::none_of(scenario.groups.begin(), scenario.groups.end(),
                      [](const GroupSection& group) { return group.clock != nullptr; }) &&
         std::none_of(scenario.faults.begin(), scenario.faults.end(),
                      [](const BehaviourFault& fault) { return is_clock_fault(fault.behaviour.name); });
}

AgentClocks::AgentClocks(const Simulation& simulation)
    : roster_(simulation.scenario.roster), seed_(simulation.scenario.seed) {
  std::size_t choice = 0;  // leader choices are in the order of their faults
  for (const BehaviourFault& fault : simulation.scenario.faults) {
    const LayerGate* gate = fault.leader_only ? simulation.agents.leader_choices.at(choice++).get() : nullptr;
    if (!is_clock_fault(fault.behaviour.name)) continue;
    const ClockChange change = clock_change(fault.behaviour);
    for (const AgentId id : fault.agents) faults_[id].push_back({change, gate});
    if (const std::optional<ClockError> error = fixed_clock_error(fault.behaviour))
      for (const AgentId id : fault.agents) fixed_errors_[id] = *error;
  }
}

std::shared_ptr<const StackPlan> AgentClocks::plan(AgentId id, const GroupSection& group,
                                                   const std::shared_ptr<const StackPlan>& stack) const {
  const auto own = faults_.find(id);
  if (!group.clock && own == faults_.end()) return stack;

  ClockPlan clock;
  if (group.clock) clock.error = group.clock->sample(seed_, roster_.random_key(id));
  if (const auto fixed = fixed_errors_.find(id); fixed != fixed_errors_.end()) clock.error = fixed->second;
  if (own != faults_.end()) clock.faults = own->second;

  auto clocked = std::make_shared<const StackPlan>(with_clock(*stack, std::move(clock)));
  if (clocked->layers.size() > kLayersMax)
    throw PlatformError("faults: the agents of `" + group.name + "` have too many behaviours to have clocks as well");
  return clocked;
}

}  // namespace conclave

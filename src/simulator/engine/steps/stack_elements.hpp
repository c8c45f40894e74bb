// Finds the element of an agent's stack to which a timer belongs. Faults, disks and clocks add layers of their own, so
// the `layer` of a key means something else for each agent.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "core/groups/stack.hpp"
#include "simulator/engine/steps/step_log.hpp"

namespace conclave {

class Agents;
struct Simulation;

/// Marks an element of StackPlan::layers as the behaviour of a fault.
struct BehaviourLayer {
  std::function<std::unique_ptr<Layer>(const Deployment&)> make;
  std::uint32_t entry = kNoFaultEntry;
  bool controls_disk = false;

  std::unique_ptr<Layer> operator()(const Deployment& deployment) const { return make(deployment); }
};

/// Remembers an agent's plan for stack_element(). Requires ascending agents.
void note_stack(AgentId agent, const std::shared_ptr<const StackPlan>& plan, Agents& agents);

/// `layer` comes from a key of this agent.
StackElement stack_element(const Simulation& simulation, AgentId agent, std::uint32_t layer);

}  // namespace conclave

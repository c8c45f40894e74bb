#include "simulator/engine/steps/stack_elements.hpp"

#include <algorithm>
#include <optional>
#include <span>

#include "core/groups/executor_layer.hpp"
#include "core/groups/own_layer.hpp"
#include "core/host/clock_layer.hpp"
#include "core/host/disk_timers.hpp"
#include "core/messages/rule_stack.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

namespace {

/// `outside` counts the honest layers around the wanted one. They can include the hidden layer of `messages`.
StackElement honest_element(const Scenario& scenario, const GroupSection& group, std::size_t outside) {
  const std::optional<std::size_t> hidden = rule_layer_position(scenario.resolved, group.stack);
  if (hidden == outside) return {};

  const std::size_t position = hidden && *hidden < outside ? outside - 1 : outside;
  return {.kind = StackElement::Kind::component, .component = std::string(group.layers.at(position).name)};
}

}  // namespace

void note_stack(AgentId agent, const std::shared_ptr<const StackPlan>& plan, Agents& agents) {
  if (plan->layers.empty()) return;
  agents.layered_stacks.resize(index(agent));
  agents.layered_stacks.push_back(plan);
}

StackElement stack_element(const Simulation& simulation, AgentId agent, std::uint32_t layer) {
  const GroupSection& group = simulation.scenario.groups[simulation.agents[agent].group];
  const std::uint32_t depth = layer & kLayersMax;
  const auto& plans = simulation.agents.layered_stacks;
  const StackPlan* plan = index(agent) < plans.size() ? plans[index(agent)].get() : nullptr;
  if (depth == 0 || (plan && depth == own_layer_depth(*plan)))
    return {.kind = StackElement::Kind::component, .component = std::string(group.protocol.name)};

  if (!plan || depth > plan->layers.size()) return {};
  if (depth == disk_layer_depth(*plan)) return {.kind = StackElement::Kind::disk};
  if (depth == executor_layer_depth(*plan)) return {.kind = StackElement::Kind::executor};

  if (const auto* behaviour = plan->layers[depth - 1].target<BehaviourLayer>())
    return {.kind = behaviour->controls_disk ? StackElement::Kind::disk : StackElement::Kind::behaviour,
            .fault = behaviour->entry};

  const auto is_honest = [](const auto& make) { return make.template target<HonestLayer>() != nullptr; };
  if (!is_honest(plan->layers[depth - 1])) return {};
  const auto outside = std::ranges::count_if(std::span(plan->layers).subspan(depth), is_honest);
  return honest_element(simulation.scenario, group, static_cast<std::size_t>(outside));
}

}  // namespace conclave

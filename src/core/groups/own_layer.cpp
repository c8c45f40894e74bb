#include "core/groups/own_layer.hpp"

#include <utility>

#include "core/component_names.hpp"
#include "core/groups/executor_layer.hpp"

namespace conclave {

namespace {

/// Its type identifies the layer in a plan.
struct OwnLayerMaker {
  MakeOwnLayer make;
  std::unique_ptr<Layer> operator()(const Deployment& deployment) const { return make(deployment); }
};

ComponentFacts<OwnLayerPlanner>& own_layer_planners() {
  static ComponentFacts<OwnLayerPlanner> by_protocol;
  return by_protocol;
}

}  // namespace

bool declare_own_layer(std::string_view protocol, OwnLayerPlanner planner) {
  own_layer_planners().replace(protocol, planner);
  return true;
}

StackPlan with_own_layer(StackPlan plan, const ProtocolCatalog::Chosen& protocol, const Deployment& deployment) {
  const OwnLayerPlanner* planner = own_layer_planners().find(ProtocolKind::kName, protocol.name);
  MakeOwnLayer make = planner ? (*planner)(protocol.options, deployment) : nullptr;
  if (!make) return plan;

  const std::uint32_t inside = executor_layer_depth(plan);
  plan.layers.insert(plan.layers.begin() + inside, HonestLayer{OwnLayerMaker{std::move(make)}});
  return plan;
}

std::uint32_t own_layer_depth(const StackPlan& plan) {
  for (std::uint32_t inside = 0; inside < plan.layers.size(); inside++) {
    const auto* honest = plan.layers[inside].target<HonestLayer>();
    if (honest && honest->make.target<OwnLayerMaker>()) return inside + 1;
  }
  return 0;
}

}  // namespace conclave

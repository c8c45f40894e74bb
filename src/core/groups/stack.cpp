#include "core/groups/stack.hpp"

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "core/faults/fault_traits.hpp"
#include "core/faults/window_shortcut.hpp"
#include "core/groups/own_layer.hpp"
#include "core/groups/plan_reader.hpp"

namespace conclave {

namespace {

std::unique_ptr<Protocol> make_part(const std::shared_ptr<const StackPlan>& plan, const Deployment& deployment,
                                    std::uint32_t height) {
  if (height == 0) return plan->protocol(deployment);
  std::unique_ptr<Layer> layer = plan->layers[height - 1](deployment);
  if (auto* reader = dynamic_cast<PlanReader*>(layer.get())) reader->read_plan(*plan);

  const auto make_inner = [plan, deployment, height](std::uint64_t instance) {
    Deployment inner = deployment;
    if (instance > 0) inner.instance = mix(inner.instance + instance);
    return make_part(plan, inner, height - 1);
  };
  return wrap_with_shortcut(std::move(layer), make_inner, height);
}

std::string_view family_of(std::string_view name, bool behaviour) {
  for (const ComponentInfo& known : all_components())
    if (known.name == name && (known.kind == BehaviourKind::kName) == behaviour) return known.family;
  return {};
}

/// Such a behaviour runs a second replica, which must share the layers and the disk of the first.
bool offers_rival_values(const Value& options, std::string_view protocol) {
  const Value* rivals = options.is_map() ? options.find("rival_values") : nullptr;
  if (!rivals || rivals->text != "true" || !orders_client_requests(protocol)) return false;
  const Value* fields = options.find("fields");
  return !fields || fields->items.empty();
}

/// How many layers of the stack are inside of a behaviour.
std::size_t place_of(const BehaviourCatalog::Chosen& behaviour, const std::vector<std::string>& stack) {
  const Value* wraps = behaviour.options.is_map() ? behaviour.options.find("wraps") : nullptr;
  if (wraps && wraps->text == "protocol") return 0;
  if (traits_of(BehaviourKind::kName, behaviour.name).fault.alters_fields) {
    // A protocol's own layer may bundle messages. Around further layers, the behaviour must reach their messages too.
    if (stack.front() == kOwnLayerName) return stack.size() - 2;
    const auto is_opaque = [](const std::string& layer) { return traits_of(LayerKind::kName, layer).stack.opaque; };
    const auto opaque = std::find_if(stack.rbegin() + 1, stack.rend(), is_opaque);
    if (opaque != stack.rend()) return static_cast<std::size_t>(opaque - stack.rbegin()) - 1;
  }
  const std::string_view family = family_of(behaviour.name, true);
  if (family == "any") return stack.size() - 1;  // also if the protocol is of that family
  const auto speaks = [&](const std::string& element) { return family_of(element, false) == family; };
  const auto outermost = std::find_if(stack.begin(), stack.end(), speaks);
  return static_cast<std::size_t>(stack.end() - (outermost == stack.end() ? stack.begin() : outermost)) - 1;
}

}  // namespace

bool orders_client_requests(std::string_view protocol) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, protocol);
  return info && info->family == "consensus" && info->traits.replica.executes_requests && !info->traits.client;
}

StackPlan with_behaviours(const StackPlan& honest, const std::vector<std::string>& stack,
                          const std::vector<const BehaviourCatalog::Chosen*>& behaviours,
                          const std::function<std::unique_ptr<Layer>(const Deployment&)>& disk) {
  StackPlan plan{.protocol = honest.protocol, .layers = {}};
  std::vector<const BehaviourCatalog::Chosen*> others;
  for (const BehaviourCatalog::Chosen* behaviour : behaviours)
    offers_rival_values(behaviour->options, stack.back()) ? plan.layers.push_back(behaviour->make)
                                                          : others.push_back(behaviour);
  for (std::size_t inside = 0; inside <= honest.layers.size(); inside++) {
    if (disk && inside == honest.layers.size()) {
      plan.layers.push_back(disk);
      for (const BehaviourCatalog::Chosen* behaviour : behaviours)
        if (controls_disk(*behaviour)) plan.layers.push_back(behaviour->make);
    }
    for (const BehaviourCatalog::Chosen* behaviour : others)
      if (!controls_disk(*behaviour) && place_of(*behaviour, stack) == inside) plan.layers.push_back(behaviour->make);
    if (inside < honest.layers.size()) plan.layers.push_back(honest.layers[inside]);
  }
  return plan;
}

std::unique_ptr<Protocol> make_stack(const std::shared_ptr<const StackPlan>& plan, const Deployment& deployment) {
  if (plan->layers.size() > kLayersMax) throw std::length_error("an agent has more than 127 layers and behaviours");
  return make_part(plan, deployment, static_cast<std::uint32_t>(plan->layers.size()));
}

}  // namespace conclave

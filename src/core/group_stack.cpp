#include "core/group_stack.hpp"

namespace conclave {

std::vector<const ComponentInfo*> stack_layers(const NetworkEstimate& estimate, const Group& group) {
  std::vector<const ComponentInfo*> layers;
  for (const ComponentInfo& info : all_components())
    if (info.kind == LayerKind::kName && estimate.options(group.name, info.name)) layers.push_back(&info);
  return layers;
}

const ComponentInfo* layer_with(const NetworkEstimate& estimate, const Group& group, bool StackTraits::*trait) {
  for (const ComponentInfo& info : all_components())
    if (info.traits.stack.*trait && info.kind == LayerKind::kName && estimate.options(group.name, info.name))
      return &info;
  return nullptr;
}

const ComponentInfo* layer_with(const NetworkEstimate& estimate, const Group& group, StackRole role) {
  for (const ComponentInfo& info : all_components())
    if (info.traits.stack.role == role && info.kind == LayerKind::kName && estimate.options(group.name, info.name))
      return &info;
  return nullptr;
}

}  // namespace conclave

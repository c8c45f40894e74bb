#include "core/groups/group_stack.hpp"

#include <algorithm>

namespace conclave {

std::vector<const ComponentInfo*> stack_layers(const NetworkEstimate& estimate, const Group& group) {
  std::vector<const ComponentInfo*> layers;
  for (const ComponentInfo& info : all_components())
    if (info.kind == LayerKind::kName && estimate.options(group.name, info.name)) layers.push_back(&info);
  return layers;
}

bool has_layer_serving(const NetworkEstimate& estimate, const Group& group, std::string_view kind) {
  return std::ranges::any_of(all_components(), [&](const ComponentInfo& info) {
    return info.traits.serves == kind && info.kind == LayerKind::kName && estimate.options(group.name, info.name);
  });
}

const ComponentInfo* layer_with(const NetworkEstimate& estimate, const Group& group, StackRole role) {
  for (const ComponentInfo& info : all_components())
    if (info.traits.stack.role == role && info.kind == LayerKind::kName && estimate.options(group.name, info.name))
      return &info;
  return nullptr;
}

}  // namespace conclave

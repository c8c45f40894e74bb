// The layers and the protocol of a loaded group, as one list.
#pragma once

#include <vector>

#include "simulator/scenario/python/python_application.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct StackComponent {
  const ComponentInfo* info;
  const Value* options;  ///< the options before derivation, which are borrowed from the group
};

/// Returns the components from the outermost to the protocol. Requires a valid stack.
inline std::vector<StackComponent> stack_components(const GroupSection& group) {
  std::vector<StackComponent> components;
  components.reserve(group.layers.size() + 1);
  for (const LayerCatalog::Chosen& layer : group.layers)
    components.push_back({find_component(LayerKind::kName, layer.name), &layer.options});
  components.push_back({find_component(ProtocolKind::kName, group.protocol.name), &group.protocol.options});
  return components;
}

/// True if the component is part of Conclave, in C++ or in Python.
inline bool is_shipped(const ComponentInfo& component) {
  return component.built_in || component.name == kPythonApplication;
}

}  // namespace conclave

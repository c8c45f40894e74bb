// What the stack of a group contains. Code outside a component's family asks for a trait. Code inside it reads the
// component's own type of options.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"

namespace conclave {

/// The layers in the group's stack, in the order of their names.
std::vector<const ComponentInfo*> stack_layers(const NetworkEstimate& estimate, const Group& group);

/// Returns the first of these layers that has this role, or nullptr.
const ComponentInfo* layer_with(const NetworkEstimate& estimate, const Group& group, StackRole role);

/// True if a layer of the group serves this kind of work (Traits::serves).
bool has_layer_serving(const NetworkEstimate& estimate, const Group& group, std::string_view kind);

/// True if a layer has other agents perform the computations of the group's protocol.
inline bool sells_work(const NetworkEstimate& estimate, const Group& group) {
  return has_layer_serving(estimate, group, "auctioned_tasks");
}

/// The options of a component in the group's stack; nothing if it is not there.
template <Section Options>
std::optional<Options> stack_options(const NetworkEstimate& estimate, std::string_view group,
                                     std::string_view component) {
  const Value* resolved = estimate.options(group, component);
  if (!resolved) return std::nullopt;
  Options options;
  Diagnostics reported_by_component;
  Options::params().read(*resolved, &options, reported_by_component);
  return options;
}

/// One option in what NetworkEstimate::options() returns; nothing if either is absent.
template <class T>
std::optional<T> option_in(const Value* options, std::string_view name) {
  const Value* value = options && options->is_map() ? options->find(name) : nullptr;
  Diagnostics reported_by_component;
  return value ? ParamType<T>::read(*value, reported_by_component) : std::nullopt;
}

}  // namespace conclave

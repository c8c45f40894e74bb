// A protocol's own layer: a hidden layer that belongs to the protocol, but must see the messages as the behaviours of
// its family leave them. It stands outside those behaviours, and inside all layers of the group's `stack`. Its timers
// count as the protocol's, so their names must differ from those that the protocol uses.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "core/groups/stack.hpp"

namespace conclave {

/// Stands for the layer in a list of the names of a stack's elements. No component has this name.
inline constexpr std::string_view kOwnLayerName = "(own layer)";

using MakeOwnLayer = std::function<std::unique_ptr<Layer>(const Deployment&)>;
/// Takes the protocol's derived options and the deployment of one agent that has them. Returns an empty function if
/// such agents need no layer.
using OwnLayerPlanner = MakeOwnLayer (*)(const Value& options, const Deployment& deployment);

/// Call it before main(). Returns true.
bool declare_own_layer(std::string_view protocol, OwnLayerPlanner planner);

/// Adds the protocol's own layer, if it needs one, directly around the protocol and its executor.
StackPlan with_own_layer(StackPlan plan, const ProtocolCatalog::Chosen& protocol, const Deployment& deployment);

/// Returns the `layer` in the keys of its timers, or 0 if the plan has no such layer.
std::uint32_t own_layer_depth(const StackPlan& plan);

}  // namespace conclave

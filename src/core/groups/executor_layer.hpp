// The hidden layer that gives a replica the executor of its `execution`. It lies directly around the protocol.
//
// The consensus protocols supply it, because it reads their events and the engine may not include those.
//
// Its timer runs in true time. When ordering must wait, the engine lengthens the step (await_executor), which keeps
// that time out of `handling`.
#pragma once

#include <cstdint>
#include <memory>

#include "core/groups/execution.hpp"
#include "core/groups/stack.hpp"

namespace conclave {

/// The name of the layer's only timer, whose id is 0.
inline constexpr std::uint32_t kExecutorTimer = 0;

using MakeExecutorLayer = std::unique_ptr<Layer> (*)(const ExecutionSection& section);

/// Supplies the layer, before main(). Returns true.
bool declare_executor_layer(MakeExecutorLayer make);

/// Adds the layer inside all others. It is no HonestLayer, so it stays in true time whatever the agent's clock does.
StackPlan with_executor(StackPlan plan, const ExecutionSection& section);

/// Returns the `layer` in the key of its timer; 0 if the plan has no executor.
std::uint32_t executor_layer_depth(const StackPlan& plan);

}  // namespace conclave

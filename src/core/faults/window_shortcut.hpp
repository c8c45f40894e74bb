// Leads an agent's inputs past the behaviours that are not in force (window_bound_behaviour.hpp).
#pragma once

#include <cstdint>
#include <memory>

#include "core/layer.hpp"

namespace conclave {

/// Calls Layer::wrap(), and returns the object that takes the layer's steps. For a WindowBoundBehaviour with a limited
/// window, that is a layer in front of it. Its steps skip any number of adjacent such behaviours in constant time.
std::unique_ptr<Layer> wrap_with_shortcut(std::unique_ptr<Layer> layer, Layer::MakeInner make, std::uint32_t depth);

}  // namespace conclave

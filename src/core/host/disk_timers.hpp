// How a driver recognises the timers with which a disk layer ends its syncs.
#pragma once

#include <cstdint>

#include "core/groups/stack.hpp"

namespace conclave {

/// The names of these timers are the numbers below this one, and their id is 0.
inline constexpr std::uint32_t kDiskTimerNames = 2;

/// Returns the `layer` in the keys of these timers; 0 if the plan has no disk.
std::uint32_t disk_layer_depth(const StackPlan& plan);

}  // namespace conclave

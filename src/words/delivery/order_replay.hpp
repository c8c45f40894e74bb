// A state machine that has lost its state needs the total order from its start. A layer whose members all keep the
// history replays it. A layer with one coordinator has no such history.
#pragma once

#include <algorithm>
#include <string_view>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"

namespace conclave {

/// The reason of the GapSkipped by which a layer reports that its history no longer has a part of the order.
inline constexpr std::string_view kBeyondHistory = "no member has them any more";

/// True if the group has a layer of total order that replays it to a member without state.
inline bool replays_total_order(const NetworkEstimate& estimate, const Group& group) {
  const ComponentInfo* layer = layer_with(estimate, group, StackRole::total_order);
  return layer && layer->built_in &&
         std::ranges::count(layer->traits.assumptions, Assumed::live_coordinator, &Assumption::condition) == 0;
}

}  // namespace conclave

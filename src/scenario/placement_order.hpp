// The scenario's key `placement`: the order in which groups without `hosts` take the platform's hosts.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

enum class PlacementOrder : std::uint8_t { packed, spread };

template <>
struct Choices<PlacementOrder> {
  static constexpr std::pair<PlacementOrder, std::string_view> kNames[] = {{PlacementOrder::packed, "packed"},
                                                                           {PlacementOrder::spread, "spread"}};
};

/// Returns the order that the resolved scenario states, or nothing if it leaves the order to the default.
inline std::optional<PlacementOrder> stated_placement(const Scenario& scenario) {
  return option_in<PlacementOrder>(&scenario.resolved, "placement");
}

}  // namespace conclave

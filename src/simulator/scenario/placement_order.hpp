// The scenario's key `placement`: the order in which groups without `hosts` take the platform's hosts.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

enum class PlacementOrder : std::uint8_t { packed, spread };

template <>
struct Choices<PlacementOrder> {
  static constexpr std::pair<PlacementOrder, std::string_view> kNames[] = {{PlacementOrder::packed, "packed"},
                                                                           {PlacementOrder::spread, "spread"}};
};

inline PlacementOrder placement_order(const Scenario& scenario) {
  return option_in<PlacementOrder>(&scenario.resolved, "placement").value_or(PlacementOrder::spread);
}

}  // namespace conclave

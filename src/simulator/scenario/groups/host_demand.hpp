// The number of hosts that each region or rack of a generated platform needs, so that every agent has its own.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "simulator/scenario/placement_order.hpp"

namespace conclave {

/// Returns one number for each zone. The hosts of a zone are called STEM-0, STEM-1 and so on. Groups without `hosts`
/// count only with PlacementOrder::spread, because otherwise they take whichever hosts are left.
std::vector<std::uint32_t> host_demand(const std::vector<std::string>& stems, std::span<const GroupSection> groups,
                                       PlacementOrder order);

}  // namespace conclave

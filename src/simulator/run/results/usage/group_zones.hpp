// Finds the regions or zones of the platform in which each group's agents are.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/advisory.hpp"

namespace conclave {

struct Placement;
struct Scenario;

/// Where a group's agents are, on a platform with several regions or zones.
struct GroupZones {
  std::string group;
  std::vector<std::pair<std::string, std::uint32_t>> agents{};  ///< by zone
};

struct PlacementSummary {
  std::uint32_t hosts_in_use = 0;
  std::uint32_t agents_per_host_max = 0;
  std::vector<GroupZones> group_zones{};  ///< It is empty unless the platform has several zones.
};

PlacementSummary summarise_placement(const Scenario& scenario, const Placement& placement);

}  // namespace conclave

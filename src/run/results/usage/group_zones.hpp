// Finds the regions or zones of the platform in which each group's agents are.
#pragma once

namespace conclave {

struct Placement;
struct Report;

/// Counts the hosts in use. Sets `group_zones` if the platform has several zones, and notes those that the default
/// placement leaves empty.
void add_group_zones(const Placement& placement, Report& report);

}  // namespace conclave

// Names a resource by the agents that use it, because a scenario usually does not mention its hosts.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "core/roster.hpp"
#include "simulator/run/results/usage/bottleneck.hpp"

namespace conclave {

/// The agents on the resource's host, in ascending order. Empty for a core link, a disk or an executor.
std::vector<AgentId> agents_using(const ResourceUse& use, const Placement& placement);

/// Returns a name such as "client[0]'s uplink", or "the CPU of `member` on host-2" if agents share the host.
std::string resource_name(const ResourceUse& use, const Placement& placement, const Roster& roster);
/// Returns the shorter name for a summary, such as "client[0] uplink".
std::string resource_label(const ResourceUse& use, const Placement& placement, const Roster& roster);

/// The member of verdict.json that has the list below.
inline constexpr const char* kBusiestResources = "busiest_resources";

/// Lists the few busiest resources with `name` and `utilisation`, the bottleneck first. Of the disks and
/// executors it has only `device`, the busiest.
nlohmann::ordered_json busiest_resources_value(const Metrics& metrics, ResourceUse device, const Placement& placement,
                                               const Roster& roster);

}  // namespace conclave

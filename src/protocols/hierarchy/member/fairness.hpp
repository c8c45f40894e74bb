// Whether managers share work out. A manager gives the next task to where it is done soonest, so it lets tasks wait
// behind each other at one report only while others who are as able and as fast have something to do as well. That one
// of them has done nothing may be its own fault; if two have, it is their manager who favours.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// The lowest manager that favours, below the root; kNobody if all are fair. `done` counts the tasks of each worker
/// since it has its place, `queued` those of them that waited for one before.
AgentId favouring_manager(const std::vector<OrgNode>& nodes, const std::map<AgentId, std::uint32_t>& done,
                          const std::map<AgentId, std::uint32_t>& queued);

}  // namespace conclave

// Whether managers share work out. A manager gives the next task to where it is done soonest, so it lets tasks wait
// behind each other at one report only while others who are as able and as fast have something to do as well. That one
// of them has done nothing may be its own fault; if two have, it is their manager who favours.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// A team that looks unfair by its results. Those may only be late or overtaken, so this is no evidence yet.
struct FavourSuspicion {
  AgentId manager = kNobody;
  AgentId worker = kNobody;     ///< one below the favourite, or the favourite itself
  std::vector<AgentId> idle{};  ///< subordinates without a result
  std::size_t idle_least = 0;   ///< of those, how many must really have had no work
};

/// Returns the suspicions against managers below the root, the lowest first. `done` counts the tasks of each worker
/// since it has its place, and `queued` those of them that waited for an earlier one.
std::vector<FavourSuspicion> favour_suspicions(const std::vector<OrgNode>& nodes,
                                               const std::map<AgentId, std::uint32_t>& done,
                                               const std::map<AgentId, std::uint32_t>& queued);

}  // namespace conclave

// Names the agents that `GROUP[leader]` at a given time has selected in a run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "simulator/engine/run.hpp"

namespace conclave {

/// Returns the leaders that this entry of `faults` has selected, one for each group.
inline std::vector<AgentId> found_leaders(std::uint32_t entry, const RunResult& result) {
  std::vector<AgentId> leaders;
  for (const auto& [fault, leader] : result.leaders_found)
    if (fault == entry) leaders.push_back(leader);
  return leaders;
}

inline std::vector<std::string> found_leader_names(std::uint32_t entry, const RunResult& result, const Roster& roster) {
  std::vector<std::string> names;
  for (const AgentId leader : found_leaders(entry, result)) names.push_back(roster.name(leader));
  return names;
}

/// Returns the description of this entry with each leader's name after its term, as in `node[leader] (node[2])`.
inline std::string with_found_leaders(std::string description, std::uint32_t entry, const RunResult& result,
                                      const Roster& roster) {
  for (const auto& [fault, leader] : result.leaders_found) {
    if (fault != entry) continue;
    for (const char* role : {"[leader]", "[proposer]"}) {
      const std::string term = ' ' + roster.group_of(leader).name + role;
      if (const std::size_t at = description.find(term); at != description.npos)
        description.insert(at + term.size(), " (" + roster.name(leader) + ')');
    }
  }
  return description;
}

}  // namespace conclave

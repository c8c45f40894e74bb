// Says which honest agents were down, slow or cut off, and when, as a cause of undone or late work in any family.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "observe/fault_timeline.hpp"

namespace conclave {

struct BehaviourFault;

class FaultLog {
 public:
  /// Borrows the roster and the timeline.
  FaultLog(const Roster& roster, const FaultTimeline& timeline) : roster_(&roster), timeline_(&timeline) {}

  bool any_slow() const;
  /// Returns one clause for each of the earliest periods. `leaders_found` comes from the RunResult for these `faults`.
  /// If all units have critical paths, these show whether slow steps mattered, so it leaves out the agents that took
  /// any.
  std::vector<std::string> causes(Time end, std::span<const BehaviourFault> faults,
                                  const std::multimap<std::uint32_t, AgentId>& leaders_found, bool has_all_paths) const;

 private:
  bool was_slow(AgentId id) const;

  const Roster* roster_;
  const FaultTimeline* timeline_;
};

}  // namespace conclave

// Says which honest agents were down, slow or cut off, and when, as a cause of undone or late work in any family.
#pragma once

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
  /// Slow agents are named only for unfinished work, because the paths of completed units show whether they mattered.
  std::vector<std::string> causes(Time end, std::span<const BehaviourFault> faults,
                                  const std::vector<bool>& leaders_found, bool has_unfinished_work) const;

 private:
  std::vector<AgentId> slowed_by(const BehaviourFault& fault) const;

  const Roster* roster_;
  const FaultTimeline* timeline_;
};

}  // namespace conclave

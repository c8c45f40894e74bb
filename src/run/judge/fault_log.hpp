// Says which honest agents were down, slow or cut off, and when, as a cause of undone or late work in any family.
#pragma once

#include <string>
#include <vector>

#include "observe/fault_timeline.hpp"

namespace conclave {

class FaultLog {
 public:
  /// Borrows both.
  FaultLog(const Roster& roster, const FaultTimeline& timeline) : roster_(&roster), timeline_(&timeline) {}

  bool any_slow() const;
  /// One clause for each period, for the earliest few.
  std::vector<std::string> causes(Time end) const;

 private:
  const Roster* roster_;
  const FaultTimeline* timeline_;
};

}  // namespace conclave

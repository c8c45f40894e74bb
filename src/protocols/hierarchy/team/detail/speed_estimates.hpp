// What a manager has learned about the speeds of its workers, beyond what they have declared.
//
// A worker that seems slow gets few tasks or none, so no result would show that it has recovered, or that a lost
// message only made it seem slow. A correction therefore expires, and the worker is tried again at its declared speed.
// The longer a worker has been slow without interruption, the longer the correction lasts. So one lost message costs a
// sound worker about as much time again, and the trials of a slow worker become exponentially rarer.
//
// The evidence is the times of a worker's tasks, and late copies that never finished. After a passing fault, a worker
// gets its share again within about twice the fault's duration. While its speed is corrected, it loses its tasks of a
// static schedule, unless `rebalance` is false. In the pipeline no speed is corrected, because the time of a sold task
// is that of a contractor.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "protocols/hierarchy/team/detail/worker_loads.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

/// The transitions also set the speeds in the manager's `workforce`.
class SpeedEstimates {
 public:
  struct Sample {
    /// The task's time at the speed that the worker has in the workforce.
    Duration expected{};
    Duration taken{};
    /// False if the worker has not reported `taken`, but the manager has waited that long for a result.
    bool is_measured = true;
  };

  /// Call it when the workforce has been rebuilt from the declared speeds.
  void clear() { *this = {}; }
  /// Adds a task's times. If their sums differ by more than a factor of 1.5, it corrects the worker's speed and begins
  /// new sums. Requires a worker of the workforce.
  void note_task(Workforce& workforce, Time now, AgentId worker, const Sample& sample);
  /// Restores the declared speed of each idle worker whose correction has expired. A worker that is much faster than it
  /// declared keeps its correction, because it gets tasks, whose results keep the estimate current.
  void expire(Workforce& workforce, const WorkerLoads& loads, Time now);

  /// Returns 0 for a worker of which there is no sample.
  std::uint64_t declared_speed(AgentId worker) const {
    const auto known = estimates_.find(worker);
    return known == estimates_.end() ? 0 : known->second.declared_speed;
  }
  bool is_corrected(AgentId worker) const { return corrected_.contains(worker); }

 private:
  struct Estimate {
    std::uint64_t declared_speed = 1;
    /// The sums of the samples since the speed was last set.
    Duration expected{};
    Duration taken{};
    /// Since when every sample has been too slow for the declared speed. It outlasts the expiry of a correction.
    std::optional<Time> slow_since{};
    Time expires{};
  };

  std::map<AgentId, Estimate> estimates_;
  std::set<AgentId> corrected_;
};

}  // namespace conclave

// Which of its tasks one worker is running, as far as its manager can tell. `worker_loss_limit` blames only these.
//
// A worker normally starts its tasks in the order of their arrival, as long as it has cores for the next. Priorities,
// memory, roles and missing inputs can change that order. For as long as they do, the worker lists its running tasks in
// its heartbeats, and sends a heartbeat at each change.
//
// A task that is sent to an idle worker within one heartbeat of its crash can be blamed although it never started. A
// lost or reordered message can also misplace the blame.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/time.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/task_assignment.hpp"

namespace conclave {

class RunningTasks {
 public:
  void note_joined(Time now) { heard_ = now; }
  /// A heartbeat that a later one has overtaken changes nothing.
  void note_heartbeat(Time now, const HierarchyBeat& beat);
  /// When the worker's latest heartbeat arrived, or when it joined.
  Time heard() const { return heard_; }

  /// The running tasks among those that the worker was given by `given_by`, in ascending order. `cores` are those that
  /// it has for the tasks of `given`.
  std::vector<TaskName> among(const TaskAssignments& given, std::int64_t cores, Time given_by) const;

 private:
  Time heard_;
  Time listed_at_;  ///< When the heartbeat of `listed_` was sent, by the worker's clock.
  std::optional<std::vector<TaskName>> listed_;
};

}  // namespace conclave

// How far the assigned tasks have come, as far as their manager can tell. Forecasts start from this, and a lost
// worker's running tasks are blamed for its loss.
#pragma once

#include <map>
#include <vector>

#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

struct AssignmentProgress {
  /// The worker that is expected to execute the task.
  AgentId worker = kNobody;
  /// The estimated time that remains, summed over the cores that the task reserves.
  Duration left{};
  /// The share of the task's work that remains.
  double share_left = 1;
};

/// Returns the estimated progress of all assigned tasks.
std::map<TaskName, AssignmentProgress> progress_of(const Team& team, Time now);

/// Returns the tasks that a worker is running, among those that it was given by `given_by`. There are none for a
/// manager. Requires a subordinate.
std::vector<TaskName> running_tasks(const Team& team, AgentId worker, Time given_by);

}  // namespace conclave

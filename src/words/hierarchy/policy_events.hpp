// The events of a root that staffs its hierarchy for a deadline, or gives up on a task or a job.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// With `staffing: fewest`, a root has chosen its first members, or has added spares to them.
struct StaffChosen : RecordOf<StaffChosen> {
  static constexpr std::string_view kName = "hierarchy_staff_chosen";
  std::uint64_t job = 0;  ///< The open job with the latest deadline.
  /// The number of members in the new design, including the root.
  std::uint32_t members = 0;
  std::uint32_t available = 0;  ///< The members that have registered.
  Duration makespan{};          ///< The prediction for the open work.
  bool meets_deadline = false;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("members", self.members);
    field("available", self.available);
    field("makespan", self.makespan);
    field("meets_deadline", self.meets_deadline);
  }
};

/// With `on_failure: stop_job`, a root ends a job because a task has failed, and recalls its other tasks.
struct JobAbandoned : RecordOf<JobAbandoned> {
  static constexpr std::string_view kName = "hierarchy_job_abandoned";
  std::uint64_t job = 0;
  static void fields(auto& self, auto& field) { field("job", self.job); }
};

/// With `worker_loss_limit`, a root counts a suspected or restarted worker against the task that it was running.
struct TaskLostWorker : RecordOf<TaskLostWorker> {
  static constexpr std::string_view kName = "hierarchy_task_lost_worker";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  AgentId worker = kNobody;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
    field("worker", self.worker);
  }
};

}  // namespace conclave

// The rows of a job log as the jobs of a group of owners. A task runs on one worker, so a recorded task with more cores
// than any worker has, or with more work than a task can hold, becomes several parts.
#pragma once

#include <cstdint>
#include <span>

#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "core/work/offered_jobs.hpp"

namespace conclave {

class ReplayedJobs {
 public:
  /// Borrows from the estimate.
  ReplayedJobs(const NetworkEstimate& estimate, const Roster& roster, const Group& owners);

  /// The list is empty unless the owners replay a job log.
  std::span<const RecordedJob> all() const { return jobs_; }
  /// Returns the recorded job of an owner's request, which is numbered from 1, or null if there is none.
  const RecordedJob* find(AgentId owner, std::uint64_t number) const;

  std::uint32_t worker_cores() const { return worker_cores_; }
  /// The number of parts into which each task of the job is divided.
  std::uint32_t parts(const RecordedJob& job) const;
  std::uint64_t tasks(const RecordedJob& job) const { return std::uint64_t{job.tasks} * parts(job); }
  /// The number of tasks in `count` successive requests.
  std::uint64_t tasks(AgentId owner, std::uint64_t first, std::uint64_t count) const;

 private:
  AgentRange owners_;
  std::span<const RecordedJob> jobs_;
  std::uint32_t worker_cores_ = 1;
};

}  // namespace conclave

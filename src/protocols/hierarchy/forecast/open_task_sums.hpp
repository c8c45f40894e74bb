// The open tasks of all begun jobs as running sums, from which a forecast estimates the load without a visit to them.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "protocols/hierarchy/root/prediction.hpp"
#include "protocols/hierarchy/team/detail/work_sums.hpp"

namespace conclave {

/// Invariant: the sums are those of the tasks of all jobs.
class OpenTaskSums {
 public:
  /// `chain_flops` is the work of the longest chain for which one of the job's tasks waits. Requires a new job.
  void begin(std::uint64_t job, double chain_flops);
  /// A task has come to exist. Requires a job that has begun, and a task that is not open.
  void add(TaskName name, const WorkSums::Task& task);
  /// The task may be unknown.
  void remove(TaskName name);
  /// The job may be unknown.
  void end(std::uint64_t job);

  /// The tasks of at least this priority, without those that are `assigned`.
  TaskTotals unassigned(std::uint32_t priority, const WorkSums& assigned) const;
  /// The work that a task of this priority can overtake at a worker.
  struct Overtaken {
    /// The part of the assigned work that has a lower priority.
    double share = 0;
    /// The mean wait for the end of such a task or of its slice, in seconds.
    double wait_s = 0;
  };
  Overtaken overtaken(std::uint32_t priority, const WorkSums& assigned) const;
  double flops() const;
  double longest_chain_flops() const { return chains_.empty() ? 0 : *chains_.rbegin(); }

 private:
  std::map<TaskName, WorkSums::Task> tasks_;
  std::map<std::uint64_t, double> chain_of_job_;
  std::multiset<double> chains_;
  WorkSums sums_;
};

}  // namespace conclave

// Slurm, through its commands. None of them needs accounting, which many clusters do not have.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/user_error.hpp"

namespace conclave {

/// A Slurm command is missing or has failed; what() has its output.
struct SlurmError : UserError {
  using UserError::UserError;
};

struct SlurmJob {
  std::string id;
  std::string cluster;  ///< empty for the local cluster
};

/// Runs `sbatch` with these options. Throws SlurmError.
SlurmJob submit_job(const std::vector<std::string>& options);

/// A job, or a task of an array, that has not ended.
struct QueuedJob {
  std::string id;           ///< the ID of the array, or of a job outside any array
  std::uint32_t index = 0;  ///< the task's index within the array
  bool running = false;     ///< otherwise it is pending
  std::string reason{};     ///< Slurm's reason why it is pending, such as `Priority`; empty if it gives none.
};
/// All of the user's jobs on a cluster, whatever SQUEUE_* variables select. Throws SlurmError.
std::vector<QueuedJob> queued_jobs(const std::string& cluster);

/// Cancels jobs and arrays, whatever SCANCEL_* variables select. Throws SlurmError.
void cancel_jobs(const std::string& cluster, const std::vector<std::string>& ids);

/// The largest array 1-N that Slurm accepts with its default MaxArraySize.
inline constexpr std::uint32_t kDefaultArrayTasksMax = 1000;

/// The largest array 1-N that a cluster accepts, by MaxArraySize and max_array_tasks; the default if `scontrol` does
/// not answer.
std::uint32_t array_tasks_max(const std::string& cluster);

}  // namespace conclave

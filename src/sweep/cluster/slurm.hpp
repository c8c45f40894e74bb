// Slurm by its own commands. None of them needs accounting, which many clusters do not have.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace conclave {

/// Submits a batch job with these options of sbatch; gives its number. Throws UserError with what Slurm says.
std::string submit_job(const std::vector<std::string>& options);

/// A job of an array that has not ended yet.
struct QueuedJob {
  std::string array;        ///< number of the array, or of a job that belongs to none
  std::uint32_t index = 0;  ///< within the array
  bool running = false;     ///< or waiting
};
/// The user's own. Throws UserError.
std::vector<QueuedJob> queued_jobs();

/// Takes jobs and arrays back, those that run too. Throws UserError.
void cancel_jobs(const std::vector<std::string>& numbers);

}  // namespace conclave

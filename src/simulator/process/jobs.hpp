// Runs jobs in child processes, with time limits and interrupts. SimGrid allows one engine per process, so every
// command that needs more than one run goes through here.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "simulator/process/workers.hpp"

namespace conclave {

inline constexpr std::chrono::hours kNoTimeLimit{24 * 365};

/// What happens to the jobs once `interrupt_asked` is set (see hear_interrupts()).
enum class OnInterrupt {
  kill,     ///< running jobs are killed without a result, and no further job starts
  forward,  ///< running jobs get SIGTERM and their results are collected; no further job starts
  ignore,   ///< all jobs run to their end
};

struct JobOptions {
  unsigned parallel = 1;
  std::chrono::nanoseconds time_limit = kNoTimeLimit;  ///< The limit applies to each job.
  OnInterrupt on_interrupt = OnInterrupt::kill;
};

using JobResult = Workers::Ended;

/// Runs job(0) to job(count - 1), each in a fork of this process, and calls `collect` here as each one ends. A result's
/// `tag` is the job's number. Returns false if an interrupt left a job without a result.
bool run_jobs(std::size_t count, const JobOptions& options, const std::function<std::string(std::size_t)>& job,
              const std::function<void(JobResult&&)>& collect);

/// Runs one job. Returns nothing if an interrupt killed it.
std::optional<JobResult> run_job(const Workers::Job& job, const JobOptions& options);

/// Runs one job without a time limit, forwards interrupts to it, and returns its output. Returns nothing if an
/// interrupt ended it first. Throws std::runtime_error if it crashed or threw.
std::optional<std::string> in_child(const Workers::Job& job);

}  // namespace conclave

// The script of a job: all tasks that it will have, with the actual work and the end of every attempt.
//
// The owner samples it before it submits the job. Each random number is addressed by the task's ancestry and its
// attempt, so nothing in a script depends on the hierarchy, on the order of execution or on faults. A root's ledger
// reveals the script task by task (root/ledger.hpp).
#pragma once

#include <cstdint>
#include <vector>

#include "core/roster.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "words/hierarchy/job_model.hpp"

namespace conclave {

/// The value of `created_most` for a job with this number of written tasks.
std::uint32_t creation_limit(const JobSection& section, std::size_t written);

/// Requires a section that check_job() accepts. `model` may be null. Throws UserError for an invalid answer of the
/// model.
HierarchyJob script_job(std::uint64_t id, const JobSection& section, const Stream& draws, const Roster& roster,
                        JobModel* model);

/// What the report of a job amounts to. A task counts once, however many attempts it has had.
struct JobTally {
  std::uint64_t tasks = 0;
  std::uint64_t sum = 0;  ///< of the true results of all attempts that have been executed and are not in `failed`
};
/// `failed` is sorted.
JobTally tally(const HierarchyJob& job, const std::vector<std::uint32_t>& failed);

}  // namespace conclave

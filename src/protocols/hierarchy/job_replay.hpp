// Turns a row of a job log into the tasks of a job.
#pragma once

#include "core/derivation.hpp"
#include "protocols/hierarchy/task_graph.hpp"
#include "words/hierarchy/replayed_jobs.hpp"

namespace conclave {

/// Returns `section` with the row's independent tasks instead of its own. Throws UserError if they exceed the limits of
/// a job.
JobSection replayed_job(JobSection section, const ReplayedJobs& log, const RecordedJob& row);

/// The job of the row with the most tasks, or `section` itself without a log.
JobSection largest_replayed_job(const JobSection& section, const ReplayedJobs& log);

/// Notes divided tasks, and options that the log replaces. Throws UserError if any row exceeds the limits of a job.
void report_replayed_jobs(const JobSection& section, const ReplayedJobs& log, Derivation& derivation);

}  // namespace conclave

// Errors in the options that let a job change while it runs, and notes on those that have no effect.
#pragma once

#include "core/derivation.hpp"
#include "protocols/hierarchy/task_graph.hpp"

namespace conclave {

/// `written` is the job as the user gave it, and `members` the group that executes it.
void check_job(const JobSection& job, const Value& written, const Group& members, const Roster& roster,
               Diagnostics& diagnostics);

/// Compares the job with the options of its members. `has_model` says whether a job model may create tasks.
void report_unused_job_options(const JobSection& job, bool has_model, const Group& members,
                               const NetworkEstimate& estimate, Derivation& derivation);

}  // namespace conclave

// Warnings and notes about the names and settings of a job.
#pragma once

#include "core/derivation.hpp"
#include "core/roster.hpp"
#include "protocols/hierarchy/task_graph.hpp"

namespace conclave {

/// Reports the skills of the job that are no role of the members. `written` is the job as the scenario has it.
void check_job_skills(const JobSection& job, const Value& written, const Group& members, const Deployment& deployment,
                      Diagnostics& diagnostics);

/// Reports a `variation` that `actual_work` overrides.
void report_overridden_variation(const JobSection& job, Derivation& derivation);

}  // namespace conclave

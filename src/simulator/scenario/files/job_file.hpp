// Completes the options of a `job_owner` from other places: its tasks from a workflow file (workflow.hpp), and its
// electors from the members' options.
#pragma once

#include "simulator/scenario/draft.hpp"

namespace conclave {

/// The entry of `agents` with `job.file` replaced by the file's tasks. An entry without such a file is unchanged.
Value with_tasks_of_file(const Value& entry, Draft& draft);

/// The entry with at least as many `electors` as its members have, so that the owner knows every possible root.
Value with_electors(Value entry, const Value& document);

/// Returns the resolved options of the entry's protocol, which name the job's file again, by its absolute path. Its
/// tasks may not fit into a scenario file.
Value with_job_file(const Value& options, const Value& entry, const Draft& draft);

}  // namespace conclave

// What an owner of jobs says by naming something else: `job: { file: … }`, whose tasks are those of a workflow
// (workflow.hpp), and members, of whom it asks those who may lead.
#pragma once

#include "scenario/draft.hpp"

namespace conclave {

/// The entry of `agents` with the tasks in place of the file that has them; one without such a file as it is.
Value with_tasks_of_file(const Value& entry, Draft& draft);

/// The entry with at least as many `electors` as its members have: whoever may lead must be known to those who wait.
Value with_electors(const Value& entry, const Value& document);

/// Lets the resolved entry name the file again, by its absolute path: it may have more tasks than fit a scenario.
void name_job_file(const Value& entry, const Draft& draft, Value& resolved);

}  // namespace conclave

// Turns a stored run of another campaign into a run of this one, for databases and journals alike.
#pragma once

#include <optional>
#include <string>

#include "tools/sweep/campaign.hpp"
#include "tools/sweep/running/schedule.hpp"
#include "tools/sweep/storage/run_inputs.hpp"

namespace conclave {

/// The RunRecord::results_key of the task's run.
std::string results_key_of(const Campaign& campaign, SweepTask task);

/// Gives a run the point, the seed and the keys of the task.
void assign_run(const Campaign& campaign, SweepTask task, RunRecord& run);

/// `stored` is the run with a task's results_key_of(), if there is one. Returns it with the campaign's metrics, unless
/// its inputs have changed or its whole results lack a metric.
std::optional<RunRecord> converted_run(const Campaign& campaign, std::optional<RunRecord> stored, RunInputs& inputs);

/// Assigns a run with the right results to the task. Returns false if it lacks the settings that the task must store.
bool reuse_run(const Campaign& campaign, SweepTask task, RunRecord& run);

}  // namespace conclave

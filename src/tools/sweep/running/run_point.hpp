// One run of a sweep, in a child process.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "simulator/process/workers.hpp"
#include "tools/sweep/campaign.hpp"
#include "tools/sweep/running/schedule.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

/// Does the run, in the child, and returns what record_of() reads. Throws what a run throws.
std::string run_point(const Campaign& campaign, SweepTask task);

/// RunRecord::resolved of a run, without running it. Empty if its scenario is refused.
std::string resolved_key(const Campaign& campaign, SweepTask task);

/// A stored run with the campaign's metrics, read from its whole results. Nothing unless they have all of them.
std::optional<RunRecord> with_metrics_of(const Campaign& campaign, RunRecord stored);

/// Reads the run's result, in the parent. `missing` gets a hint for each metric that the results do not have.
RunRecord record_of(const Workers::Ended& ended, std::map<std::string, std::string>& missing);

}  // namespace conclave

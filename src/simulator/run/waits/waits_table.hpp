// The output of `conclave waits`: the whole table of one kind of work, and the path of one unit.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "simulator/run/waits/run_paths.hpp"

namespace conclave {

/// Returns the parts with their timers and faults, and then the time by kind of message and by agent.
std::string waits_table(RunPaths& paths, const KindPaths& kind);

/// Returns the parts with their timers and faults from `work_timing.KIND.waits` of a stored run. Requires an object.
std::string stored_waits_table(const std::string& kind, const nlohmann::ordered_json& waits);

/// Returns one line for each segment of the path. A sequence that repeats is folded into its first round.
std::string path_table(RunPaths& paths, const KindPaths& kind, const EndedUnit& unit);

/// Returns `OWNER:NUMBER`, or only the number of a unit without an owner.
std::string unit_name(const RunPaths& paths, const EndedUnit& unit);

}  // namespace conclave

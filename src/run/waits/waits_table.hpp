// The output of `conclave waits`: the whole table of one kind of work, and the path of one unit.
#pragma once

#include <string>

#include "run/waits/run_paths.hpp"

namespace conclave {

/// Returns the parts with their timers and faults, and then the time by kind of message and by agent.
std::string waits_table(RunPaths& paths, const KindPaths& kind);

/// Returns one line for each segment of the path. A sequence that repeats is folded into its first round.
std::string path_table(RunPaths& paths, const KindPaths& kind, const EndedUnit& unit);

/// Returns `OWNER:NUMBER`, or only the number of a unit without an owner.
std::string unit_name(const RunPaths& paths, const EndedUnit& unit);

}  // namespace conclave

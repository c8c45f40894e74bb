// A run for a report hands its events over in packed form, so that no trace is written and parsed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "simulator/run/trials/recorded_runs.hpp"
#include "tools/report/causality/causal_trace.hpp"

namespace conclave {

/// The packer needs only one in `vote_share` counted votes, unless the report counts the messages under a limit.
std::unique_ptr<TraceSubstitute> make_event_packer(std::string header, const Roster& roster, std::uint64_t vote_share);

/// Reads the events that such a packer has left in the folder. Requires that a child of this process has written them.
CausalTrace packed_trace(const std::filesystem::path& folder);

}  // namespace conclave

// The object `work_timing.KIND.waits` of the results.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "simulator/run/waits/run_paths.hpp"

namespace conclave {

nlohmann::ordered_json waits_value(const RunPaths& paths, const KindPaths& kind);

/// Returns such an object for one division, which it has under the key `mean_ns`.
nlohmann::ordered_json waits_value(const RunPaths& paths, const WaitBreakdown& breakdown);

/// Returns the name of the behaviour or link rule of an entry of `faults`, or an empty text.
std::string fault_name_at(const Scenario& scenario, std::uint32_t entry);

/// Returns the words after "waiting" for an entry of that list, such as "for its arrival (ended by pull.round)". They
/// are empty if neither is known.
std::string waiting_text(const nlohmann::ordered_json& entry);

/// Returns a clause such as "replica[0] was down", which can follow "while". Requires a circumstance.
std::string circumstance_text(const RunPaths& paths, const Circumstance& circumstance);

}  // namespace conclave

// The object `work_timing.KIND.waits` of the results.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "run/waits/run_paths.hpp"

namespace conclave {

nlohmann::ordered_json waits_value(const RunPaths& paths, const KindPaths& kind);

/// Returns such an object for one division, which it has under the key `mean_ns`.
nlohmann::ordered_json waits_value(const RunPaths& paths, const WaitBreakdown& breakdown);

/// Returns a clause such as "replica[0] was down", which can follow "while". Requires a circumstance.
std::string circumstance_text(const RunPaths& paths, const Circumstance& circumstance);

}  // namespace conclave

// Finds the first event in which a run differs from the one that a test expects. Fingerprints hold no events, so the
// earlier run is looked for among the results, or repeated with the earlier build.
#pragma once

#include <filesystem>
#include <string>

#include "core/time.hpp"

namespace conclave {

/// Lines that say which event it is, or how to find out. `program` is another build of Conclave; if it is empty, a run
/// with the expected fingerprint below `results/` will do. Each run may take as long as `limit`.
std::string first_difference(const std::filesystem::path& scenario, const std::string& expected_fingerprint,
                             const std::string& program, Duration limit);

}  // namespace conclave

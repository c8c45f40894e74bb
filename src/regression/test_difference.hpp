// The first event in which a run is not the one that a test expects. Fingerprints do not hold events, so the run of
// then is looked for among results, or made anew by the program of then.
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

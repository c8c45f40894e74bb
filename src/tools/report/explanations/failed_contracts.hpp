// The contracts that failed before an auctioned task was done.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/unit_path.hpp"
#include "tools/report/explanations/work_paths.hpp"

namespace conclave {

struct FailedContracts {
  /// For each task, these are its first award, the end of each failed contract, a further auction, and its last award.
  std::vector<ExplanationStep> steps;

  struct Breach {
    std::uint32_t bidder = 0;
    std::int64_t awarded_ns = 0;
    std::int64_t ended_ns = 0;
  };
  std::vector<Breach> breaches;
};

/// Finds them for the unit itself if it is an auctioned task, and for each task with a failed contract on the unit's
/// path. `path` may be null. Requires a unit that has ended.
FailedContracts failed_contracts(const CausalTrace& trace, const UnitProgress& unit, const UnitPath* path);

}  // namespace conclave

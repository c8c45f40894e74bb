// The point of no return of a failing execution: from there on it fails even without further faults.
#pragma once

#include <cstdint>
#include <optional>
#include <tuple>

#include "tools/explorer/shrinking/fault_trials.hpp"

namespace conclave {

/// A point has no return if this many executions without further faults all fail from it.
inline constexpr std::uint32_t kContinuations = 100;

struct NoReturn {
  Time at;
  std::optional<Time> last_good;  ///< the previous point, unless `at` is the first
  FaultCase good;                 ///< a continuation from there that passes
  auto members() { return std::tie(at, last_good, good); }
};

/// The entries of `own` belong to the scenario, and do not end. Returns nothing if some continuation passes even from
/// the last point.
std::optional<NoReturn> point_of_no_return(FaultTrials& trials, const FaultCase& failing, const FaultList& own);

}  // namespace conclave

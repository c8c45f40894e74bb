// Versions up to 0.13.0 left out some counts of 0, and wrote 0 for some figures that were not measured. Their sweeps
// are read as they were stored, with a warning.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tools/sweep/storage/plan.hpp"

namespace conclave {

/// How the runs with results have stored one metric.
struct StoredValues {
  std::uint64_t missing = 0;
  std::uint64_t zeros = 0;
};

/// Returns the warnings for a plan of such a version. `names` are the metrics that the database knows, and `count`
/// examines one metric.
std::vector<std::string> warnings_of_earlier_zeros(const SweepPlan& plan, const std::vector<std::string>& names,
                                                   const std::function<StoredValues(const std::string&)>& count);

}  // namespace conclave

// The runs of `conclave test`: each scenario twice, with a trace and without, and both must give the same.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "regression/test_expectations.hpp"

namespace conclave {

/// What the two runs of a scenario gave.
struct Trial {
  std::optional<Expectation> found;
  std::string failed_checks;  ///< what they say, a line each
  std::string unmet;          ///< what the scenario's own `expect` finds wrong, a line each
  std::string failure;        ///< why nothing was found: a sentence, perhaps with lines of detail
  double wall_time_s = 0;
};

/// Every line after the first begins so many columns in.
std::string indented(std::string_view text, std::size_t columns);

/// Runs `jobs` at a time, each killed at the limit, and reports the trials in the order of the scenarios. Returns false
/// if it was interrupted. Throws OutputError.
bool run_trials(const std::vector<std::filesystem::path>& scenarios, bool strict, unsigned jobs, Duration limit,
                const std::function<void(const std::filesystem::path&, const Trial&)>& report);

}  // namespace conclave

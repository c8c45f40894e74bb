// The short search of a regression test: it runs the variations of the faults that `expect.variations` asks for.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <tuple>

#include "tools/regression/test_trials.hpp"

namespace conclave {

struct VariationResult {
  std::uint32_t tried = 0;
  std::uint32_t without_result = 0;  ///< the number of tried variations that were invalid or reached a limit
  std::string failure{};  ///< the failure of the first that violates a check or crashes, with the command for it
  auto members() { return std::tie(tried, without_result, failure); }
};

/// Requires a valid scenario. Runs nothing unless it has `expect.variations`.
VariationResult search_variations(const std::filesystem::path& scenario, const TrialPlan& plan);

}  // namespace conclave

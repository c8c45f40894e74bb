// Minimises a failing scenario. The result fails the same check. Its subject changes only if that removes a fault.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/load.hpp"
#include "tools/explorer/shrinking/exact_counterexample.hpp"

namespace conclave {

struct ShrinkOptions {
  std::string file;
  Overrides overrides;
  std::string check;  ///< the check that must keep failing; empty for the first that fails
  unsigned jobs = 1;
  Duration time_limit = std::chrono::minutes(1);  ///< a slower candidate does not count as failing
  std::string out = "small.yaml";                 ///< paths in the result are relative to this file
};

struct ShrunkScenario : FailingScenario {
  std::size_t faults_before = 0;
  std::uint64_t runs = 0;
  bool bisected = false;  ///< a fault is left with so many agents that it was not tried without each one
};

struct ShrinkResult {
  RunVerdict original;                   ///< the verdict of the scenario as it is given
  std::optional<ShrunkScenario> shrunk;  ///< nothing if the original has no result, or does not fail the wanted check
};

/// `scenario` is the file, loaded with the overrides while `inputs` recorded. The control's progress counts runs. After
/// an interrupt or its time limit, it returns the smallest scenario so far. Requires that the folder of `out` exists.
ShrinkResult shrink_failure(const Scenario& scenario, const InputRecord& inputs, const ShrinkOptions& options,
                            const SearchControl& control);

}  // namespace conclave

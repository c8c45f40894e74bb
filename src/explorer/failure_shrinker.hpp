// Minimises a failing scenario. The result fails the same check about the same subject.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "explorer/exact_counterexample.hpp"
#include "scenario/input_files.hpp"
#include "scenario/load.hpp"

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
};

/// `scenario` is the file, loaded with the overrides while `inputs` recorded. The control's progress counts runs. After
/// an interrupt or its time limit, it returns the smallest scenario so far. Returns nothing if the scenario does not
/// fail, or if an interrupt came first.
std::optional<ShrunkScenario> shrink_failure(const Scenario& scenario, const InputRecord& inputs,
                                             const ShrinkOptions& options, const SearchControl& control);

}  // namespace conclave

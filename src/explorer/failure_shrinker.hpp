// Minimises a failing scenario. The result fails the same check about the same subject.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "explorer/search_control.hpp"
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

struct ShrunkScenario {
  Value document;  ///< with an `expect` section that names the failure
  std::string check;
  std::string detail;
  std::size_t faults_before = 0;
  std::size_t faults = 0;
  std::uint64_t runs = 0;
  bool complete = true;  ///< no limit ended the shrinking
  std::vector<std::string> causes{};
  nlohmann::ordered_json held{};  ///< see test_robustness()
  std::string reworded{};         ///< see Verdict
};

/// `scenario` is the file, loaded with the overrides while `inputs` recorded. The control's progress counts runs. After
/// an interrupt or its time limit, it returns the smallest scenario so far. Returns nothing if the scenario does not
/// fail, or if an interrupt came first.
std::optional<ShrunkScenario> shrink_failure(const Scenario& scenario, const InputRecord& inputs,
                                             const ShrinkOptions& options, const SearchControl& control);

}  // namespace conclave

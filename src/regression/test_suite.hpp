// Scenarios as regression tests: runs them, and compares each result with expected.txt and the scenario's `expect`.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "regression/test_expectations.hpp"
#include "regression/test_junit.hpp"
#include "regression/test_selection.hpp"

namespace conclave {

struct SuiteOptions {
  bool update = false;     ///< record the results in expected.txt instead of comparing
  bool decisions = false;  ///< compare decisions instead of all events
  bool strict = false;     ///< warnings fail a run
  std::string against;     ///< another build of Conclave, used to find the first event that differs
  unsigned jobs = 1;
  Duration time_limit = std::chrono::minutes(5);  ///< of each run
};

struct SuiteCase {
  TestCase test;
  std::optional<Expectation> found;  ///< nothing if the scenario gave no result
  std::string change{};              ///< a new failure or a changed verdict that `update` has recorded
};

struct SuiteResult {
  std::vector<SuiteCase> cases;
  std::vector<std::filesystem::path> updated;  ///< expected.txt files that were rewritten
};

/// Calls `report` for each case, in order. Returns nothing if it was interrupted. Throws UserError.
std::optional<SuiteResult> run_suite(const ScenarioSelection& selection, const SuiteOptions& options,
                                     const std::function<void(const SuiteCase&)>& report);

}  // namespace conclave

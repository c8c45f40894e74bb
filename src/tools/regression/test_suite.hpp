// Scenarios as regression tests: runs them, and compares each result with expected.txt and the scenario's `expect`.
//
// Folders are searched recursively for `.yaml` and `.yml` files. The search skips sweep files, result folders, virtual
// environments, saved counterexamples, and files without `agents` that a scenario or a sweep includes. It also skips
// the YAML files of other tools, which it recognises by their keys, and lists them.
//
// Under `--update`, and after a difference from the record, a third run in a newly loaded process reveals events and
// figures that depend on addresses. `--update` locks the folder and rewrites only the records of its own scenarios, so
// several such commands can run at once.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "simulator/run/trials/verdict_tally.hpp"
#include "simulator/scenario/files/folder_entries.hpp"
#include "tools/regression/test_expectations.hpp"
#include "tools/regression/test_junit.hpp"
#include "tools/regression/test_search.hpp"
#include "tools/regression/test_selection.hpp"
#include "tools/regression/test_trials.hpp"

namespace conclave {

struct SuiteOptions : TrialPlan {
  bool fail_fast = false;             ///< stop after the first scenario that fails
  bool decisions = false;             ///< compare decisions instead of all events
  std::optional<double> tolerance;    ///< accept other events if no figure is worse by more than this share
  std::string against;                ///< another build of Conclave, used to find the first event that differs
  std::string found = kFoundFolder;   ///< the folder for the counterexamples of searches
  std::function<double()> elapsed_s;  ///< the wall clock, by which a search notices a step that does not end
};

struct FailedSeed {
  std::uint64_t seed = 0;
  RunVerdict verdict;
};

struct SuiteCase {
  TestCase test;
  std::optional<Expectation> found;        ///< nothing if the scenario gave no result, and on fresh seeds
  std::string change{};                    ///< a difference from the record that was accepted, or recorded
  std::optional<RunVerdict> verdict{};     ///< the verdict of its own seed; nothing if there is no such scenario
  VerdictTally seeds{};                    ///< the verdicts of all its seeds
  std::vector<std::string> remarks{};      ///< the test's warnings that no run has given
  std::optional<TestSearch> search{};      ///< the result of its search, if it was searched
  std::vector<FailedSeed> failed_seeds{};  ///< in order, without the seed of its record
};

struct SuiteResult {
  std::vector<SuiteCase> cases;
  std::vector<std::filesystem::path> updated;  ///< expected.txt files that were rewritten
  std::size_t not_run = 0;                     ///< the scenarios that were given up after a failure
};

/// Calls `report` for each case, in order. Returns nothing if it was interrupted, unless the interrupted search has
/// saved a counterexample: the result then ends with that case, and nothing is updated. Throws UserError.
std::optional<SuiteResult> run_suite(const ScenarioSelection& selection, const SuiteOptions& options,
                                     const std::function<void(const SuiteCase&)>& report);

}  // namespace conclave

#include "regression/test_suite.hpp"

#include <fmt/core.h>

#include <map>

#include "core/join_text.hpp"
#include "core/user_error.hpp"
#include "process/shell_word.hpp"
#include "regression/test_difference.hpp"
#include "regression/test_trials.hpp"
#include "scenario/expect.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct Folder {
  Expectations expected;
  Expectations found;
};

std::string judge(const fs::path& scenario, const Trial& trial, const Expectations& expectations,
                  const SuiteOptions& options) {
  const std::string repeat = fmt::format("\nreproduce: {} run {}", program_name(), shell_word(scenario.native()));
  if (!trial.found) return trial.failure + repeat;
  if (!trial.unmet.empty())
    return fmt::format("the scenario expects something else{}{}{}", trial.unmet, trial.failed_checks, repeat);
  if (options.update) return {};
  const std::string hint =
      fmt::format("\nif this is intended: {} test --update {}", program_name(), shell_word(scenario.native()));
  const auto expected = expectations.find(scenario.filename());
  // A new folder: what its scenarios expect of themselves is all that there is to be met.
  if (expectations.empty() && load_expect(scenario)) return {};
  if (expected == expectations.end())
    return fmt::format("{} does not mention it{}{}", (scenario.parent_path() / kExpectedFile).string(), hint, repeat);
  const Expectation& wanted = expected->second;
  if (wanted.is_met_by(*trial.found, options.decisions)) return {};
  const std::string parting = first_difference(scenario, wanted.fingerprint, options.against, options.time_limit);
  const bool same = !wanted.decisions.empty() && wanted.is_met_by(*trial.found, true);
  return fmt::format("the result is not the expected one{}\n  expected  {}\n  found     {}{}{}{}{}",
                     same ? ": the fingerprint changed, but the decisions did not" : "", wanted.text(),
                     trial.found->text(), trial.failed_checks, parting, hint, repeat);
}

/// Expectations of scenarios that are not there, which --update forgets.
std::vector<TestCase> stale(const std::map<fs::path, Folder>& folders, const ScenarioSelection& selection) {
  std::vector<TestCase> cases;
  for (const fs::path& path : selection.searched) {
    for (const auto& [name, expectation] : folders.at(path).expected) {
      if (selection.has(path / name)) continue;
      cases.push_back(
          {.folder = path.string(),
           .name = name,
           .failure = fmt::format("{} expects it, but there is no such scenario\nif this is intended: {} "
                                  "test --update {}",
                                  (path / kExpectedFile).string(), program_name(), shell_word(path.native()))});
    }
  }
  return cases;
}

std::map<fs::path, Folder> read_folders(const ScenarioSelection& selection, bool update) {
  std::map<fs::path, Folder> folders;
  std::vector<std::string> problems;
  for (const fs::path& folder : selection.folders()) folders[folder].expected = read_expectations(folder, problems);
  if (!problems.empty() && !update) throw UserError(join_text(problems, "\n"));
  return folders;
}

/// Keeps what is known of scenarios that gave no result, and of those that were not selected.
std::vector<fs::path> write_folders(const std::map<fs::path, Folder>& folders, const ScenarioSelection& selection) {
  std::vector<fs::path> written;
  for (const auto& [path, folder] : folders) {
    Expectations expectations = folder.expected;
    if (selection.searched.contains(path))
      std::erase_if(expectations, [&, &path = path](const auto& entry) { return !selection.has(path / entry.first); });
    for (const auto& [name, found] : folder.found) expectations[name] = found;
    const bool needed = !expectations.empty() || fs::exists(path / kExpectedFile);
    if (needed && write_expectations(path, expectations)) written.push_back(path / kExpectedFile);
  }
  return written;
}

}  // namespace

std::optional<SuiteResult> run_suite(const ScenarioSelection& selection, const SuiteOptions& options,
                                     const std::function<void(const SuiteCase&)>& report) {
  std::map<fs::path, Folder> folders = read_folders(selection, options.update);
  SuiteResult result;
  const auto add = [&](TestCase test, const std::optional<Expectation>& found) {
    result.cases.push_back({std::move(test), found});
    report(result.cases.back());
  };
  const auto compare = [&](const fs::path& scenario, const Trial& trial) {
    Folder& folder = folders.at(scenario.parent_path());
    if (trial.found) folder.found[scenario.filename()] = *trial.found;
    add({.folder = scenario.parent_path().string(),
         .name = scenario.filename().string(),
         .wall_time_s = trial.wall_time_s,
         .failure = judge(scenario, trial, folder.expected, options)},
        trial.found);
  };
  if (!run_trials(selection.scenarios, options.strict, options.jobs, options.time_limit, compare)) return std::nullopt;
  if (options.update) {
    result.updated = write_folders(folders, selection);
  } else {
    for (TestCase& test : stale(folders, selection)) add(std::move(test), std::nullopt);
  }
  return result;
}

}  // namespace conclave

#include "regression/test_suite.hpp"

#include <fmt/format.h>

#include <map>

#include "core/join_text.hpp"
#include "core/user_error.hpp"
#include "core/wording.hpp"
#include "process/shell_word.hpp"
#include "regression/test_trials.hpp"
#include "regression/trial_judge.hpp"
#include "regression/variation_search.hpp"
#include "scenario/expectations/stated_warnings.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct Folder {
  Expectations expected;
  Expectations found;
};

/// The warnings of all seeds, except those that `expect` states.
std::vector<std::string> unstated_warnings(const fs::path& scenario, const VerdictTally& seeds) {
  std::vector<std::string> texts;
  if (seeds.warnings.empty()) return texts;
  const Expect expect = load_expect(scenario).value_or(Expect());
  for (const auto& [topic, count] : seeds.warnings) {
    if (states_warning(expect, count.name)) continue;
    const std::string runs = fmt::format(" (in {}, first with seed {})", counted(count.runs, "run"), count.first.seed);
    texts.push_back(count.text + (seeds.runs > 1 ? runs : ""));
  }
  return texts;
}

/// Only a test that has passed so far needs them.
void add_variations(const fs::path& scenario, const SuiteOptions& options, SuiteCase& each) {
  if (!each.test.failure.empty() || !each.verdict) return;
  const VariationResult varied = search_variations(scenario, options);
  each.test.failure = varied.failure;
  if (varied.without_result > 0)
    add_advisory(each.verdict->advisories, AdvisoryLevel::note,
                 {"variations_without_result", fmt::format("{} of {} variations of the faults gave no result",
                                                           varied.without_result, varied.tried)});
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
  const auto add = [&](SuiteCase each) { report(result.cases.emplace_back(std::move(each))); };
  const auto compare = [&](const fs::path& scenario, const Trial& trial) {
    Folder& folder = folders.at(scenario.parent_path());
    const TrialJudgement judged = judge_trial(scenario, trial, folder.expected, options);
    SuiteCase each{{.folder = scenario.parent_path().string(),
                    .name = scenario.filename().string(),
                    .wall_time_s = trial.wall_time_s,
                    .failure = judged.failure,
                    .figures = judged.figures},
                   trial.failure.empty() ? std::optional(recorded_form(trial.verdict)) : std::nullopt,
                   judged.change,
                   trial.verdict};
    each.seeds.add(trial.verdict, {.seed = trial.verdict.seed});
    for (const RunVerdict& verdict : trial.further_seeds)
      each.seeds.add(verdict, {.seed = trial.verdict.seed + each.seeds.runs});
    add_variations(scenario, options, each);
    each.remarks = judged.warnings;
    each.test.warnings = unstated_warnings(scenario, each.seeds);
    each.test.warnings.insert(each.test.warnings.end(), judged.warnings.begin(), judged.warnings.end());
    if (judged.record) folder.found[scenario.filename()] = *judged.record;
    add(std::move(each));
  };
  if (!run_trials(selection.scenarios, options, compare)) return std::nullopt;
  if (options.update) {
    result.updated = write_folders(folders, selection);
  } else {
    for (TestCase& test : stale(folders, selection)) add({std::move(test), std::nullopt});
  }
  return result;
}

}  // namespace conclave

#include "tools/regression/test_suite.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/user_error.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"
#include "simulator/trace/results/folder_lock.hpp"
#include "tools/regression/test_trials.hpp"
#include "tools/regression/trial_judge.hpp"
#include "tools/regression/variation_search.hpp"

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

/// Runs the variations of the faults, which only a test that has passed so far needs.
void add_variations(const fs::path& scenario, const SuiteOptions& options, SuiteCase& each) {
  if (!each.test.failure.empty() || !each.verdict) return;
  const VariationResult varied = search_variations(scenario, options);
  each.test.failure = varied.failure;
  if (varied.without_result > 0)
    add_advisory(each.verdict->advisories, AdvisoryLevel::warning,
                 {"variations_without_result", fmt::format("{} of {} variations of the faults gave no result",
                                                           varied.without_result, varied.tried)});
}

/// A failure of the search replaces an earlier one, whose advice could be to accept the change that has caused it.
void add_search(const fs::path& scenario, const SuiteOptions& options, SuiteCase& each) {
  TestCase& test = each.test;
  const TestSearch& search = each.search.emplace(search_as_test(scenario, options));
  test.wall_time_s += search.wall_time_s;

  for (const std::string& warning : search.warnings) {
    if (std::ranges::any_of(test.warnings, [&](const std::string& known) { return known.starts_with(warning); }))
      continue;
    test.warnings.push_back(warning);
    each.remarks.push_back(warning);
  }

  if (search.failure.empty()) return;
  const std::string earlier = test.failure.substr(0, test.failure.find('\n'));
  test.failure = search.failure + (earlier.empty() ? "" : "\nit also fails without the search: " + earlier);
  each.change.clear();
}

/// Each batch ends with a scenario that is searched. No run is then under way during a search, which takes all jobs and
/// would use up that run's time limit.
std::vector<std::vector<fs::path>> batches_of(const std::vector<fs::path>& scenarios) {
  std::vector<std::vector<fs::path>> batches(1);
  for (const fs::path& scenario : scenarios) {
    batches.back().push_back(scenario);
    if (&scenario != &scenarios.back() && asks_for_search(scenario)) batches.emplace_back();
  }
  return batches;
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
  for (const fs::path& folder : selection.folders()) {
    const std::size_t known = problems.size();
    folders[folder].expected = read_expectations(folder, problems);
    if (problems.size() > known)
      problems.push_back(fmt::format("      = `{} test --update {}` repairs the file, also after a conflict in git",
                                     program_name(), shell_word(folder.empty() ? "." : folder.native())));
  }
  if (!problems.empty() && !update) throw UserError(join_text(problems, "\n"));
  return folders;
}

/// Changes only the records of this command's results, and removes those that were stale when it began. Another
/// command may have written the others since then, so they are read again. Returns nothing if an interrupt has
/// ended the wait for a folder's lock.
std::optional<std::vector<fs::path>> write_folders(const std::map<fs::path, Folder>& folders,
                                                   const ScenarioSelection& selection) {
  std::vector<fs::path> written;
  for (const auto& [path, folder] : folders) {
    const FolderLock lock(path, &interrupt_asked);
    if (lock.was_interrupted()) return std::nullopt;

    std::vector<std::string> damaged;  // an update drops such lines
    Expectations expectations = read_expectations(path, damaged);
    for (const auto& [name, record] : folder.expected)
      if (selection.searched.contains(path) && !selection.has(path / name)) expectations.erase(name);
    for (const auto& [name, found] : folder.found) {
      Expectation& record = expectations[name];
      const Expectation other = std::exchange(record, found);
      const bool is_of_other_command = !folder.expected.contains(name) || other != folder.expected.at(name);
      if (is_of_other_command && other.fingerprint == found.fingerprint)
        record.figures.insert(other.figures.begin(), other.figures.end());
    }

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
  bool goes_on = true;
  bool ends_with_counterexample = false;  // An interrupt has cut its shrinking short.
  const auto add = [&](SuiteCase each) {
    goes_on = each.test.failure.empty() || !options.fail_fast;
    report(result.cases.emplace_back(std::move(each)));
  };
  const auto compare = [&](const fs::path& scenario, const Trial& trial) {
    Folder& folder = folders.at(scenario.parent_path());
    const TrialJudgement judged = judge_trial(scenario, trial, folder.expected, options);
    SuiteCase each{
        {.folder = scenario.parent_path().string(),
         .name = scenario.filename().string(),
         .wall_time_s = trial.wall_time_s,
         .failure = judged.failure,
         .figures = judged.figures},
        trial.failure.empty() && !options.first_seed ? std::optional(recorded_form(trial.verdict)) : std::nullopt,
        judged.change,
        trial.verdict};

    each.seeds.add(trial.verdict, {.seed = trial.verdict.seed});
    for (const RunVerdict& verdict : trial.further_seeds)
      each.seeds.add(verdict, {.seed = trial.verdict.seed + each.seeds.runs});
    if (!options.first_seed) add_variations(scenario, options, each);

    each.failed_seeds = judged.failed_seeds;
    each.remarks = judged.warnings;
    each.test.warnings = unstated_warnings(scenario, each.seeds);
    each.test.warnings.insert(each.test.warnings.end(), judged.warnings.begin(), judged.warnings.end());

    const bool may_be_accepted =
        each.test.failure.empty() || judged.record || trial.verdict.status == RunStatus::passed;
    if (each.found && may_be_accepted && asks_for_search(scenario)) add_search(scenario, options, each);
    if (each.search && interrupt_asked) {
      ends_with_counterexample = !each.search->counterexample.empty();
      if (ends_with_counterexample) add(std::move(each));
      return false;
    }

    if (judged.record && (!each.search || each.search->failure.empty()))
      folder.found[scenario.filename()] = *judged.record;
    add(std::move(each));
    return goes_on;
  };

  const auto is_mismatch = [&](const fs::path& scenario, const Trial& trial) {
    return misses_record(scenario, trial, folders.at(scenario.parent_path()).expected, options);
  };

  for (const std::vector<fs::path>& batch : batches_of(selection.scenarios)) {
    if (!goes_on || ends_with_counterexample) break;
    const bool is_complete = run_trials(batch, options, {is_mismatch, compare}) && !interrupt_asked;
    if (!is_complete && !ends_with_counterexample) return std::nullopt;
  }
  result.not_run = selection.scenarios.size() - result.cases.size();
  if (ends_with_counterexample) return result;

  if (options.update) {
    std::optional<std::vector<fs::path>> written = write_folders(folders, selection);
    if (!written) return std::nullopt;
    result.updated = std::move(*written);
  } else {
    for (TestCase& test : stale(folders, selection))
      if (goes_on) add({std::move(test), std::nullopt});
  }
  return result;
}

}  // namespace conclave
